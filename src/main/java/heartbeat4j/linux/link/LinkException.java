package heartbeat4j.linux.link;

import java.io.IOException;

/** Carries a diagnosed {@link LinkFailure} to the link's monitor thread. */
final class LinkException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient LinkFailure failure;

  LinkException(LinkFailure failure) {
    super(failure.causeAndFix());
    this.failure = failure;
  }

  LinkException(LinkFailure.Kind kind, String cause, String fix) {
    this(new LinkFailure(kind, cause, fix));
  }

  LinkFailure failure() {
    return failure;
  }
}

package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.util.Optional;

/** Whether one address may be added now. */
sealed interface AddressVerdict {
  AddressVerdict FREE = new Take(Optional.empty());

  /** Add it; the notice explains why despite the probe's result. */
  record Take(Optional<Notice> notice) implements AddressVerdict {}

  /** Probe again, not before that moment. */
  record Wait(Moment until) implements AddressVerdict {}

  /** The start fails. */
  record Refuse(String reason, Retry retry) implements AddressVerdict {}

  /** When a refused start is repeated. */
  enum Retry {
    LIKE_ANY_FAILED_START,
    WHEN_UNUSED,
    /** The same; the other host may be a peer that has never sent a heartbeat. */
    WHEN_UNUSED_BY_UNSEEN_PEER,
    WHEN_INTERFACE_EXISTS
  }
}

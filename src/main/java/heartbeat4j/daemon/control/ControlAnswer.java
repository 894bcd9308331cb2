package heartbeat4j.daemon.control;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.List;

/** The daemon's response to a control request. */
public sealed interface ControlAnswer {
  /** The request has completed or is in progress; the lines give details. */
  record Ok(List<String> lines) implements ControlAnswer {
    public Ok {
      lines = List.copyOf(lines);
      for (String line : lines) {
        // An empty line terminates the response, so none may occur inside it.
        check(isSingleNonEmptyLine(line), "answer line \"%s\"", line);
      }
    }

    public static Ok of(String... lines) {
      return new Ok(List.of(lines));
    }
  }

  /**
   * The request is valid but was refused; it may succeed later.
   *
   * @param temporary the obstacle ends by itself, so the client may repeat the request
   */
  record Refused(String reason, boolean temporary) implements ControlAnswer {
    public Refused(String reason) {
      this(reason, false);
    }

    public Refused {
      check(isSingleNonEmptyLine(reason), "refusal \"%s\"", reason);
    }
  }

  /** The request is invalid, or could not be carried out. */
  record Failed(String reason) implements ControlAnswer {
    public Failed {
      check(isSingleNonEmptyLine(reason), "error \"%s\"", reason);
    }
  }

  /** Converts the response to the client's result type. */
  default ControlResult toResult() {
    return switch (this) {
      case Ok(List<String> lines) -> new ControlResult.Answered(lines);
      case Refused(String reason, boolean temporary) ->
          new ControlResult.Refused(reason, temporary);
      case Failed(String reason) -> new ControlResult.Failed(reason);
    };
  }

  /** The wire format of the response. */
  default String toWireText() {
    return switch (this) {
      case Ok(List<String> lines) when lines.isEmpty() -> ReplyCode.OK.prefix() + "\n\n";
      case Ok(List<String> lines) ->
          ReplyCode.OK.prefix() + "\n" + String.join("\n", lines) + "\n\n";
      case Refused(String reason, boolean temporary) ->
          ReplyCode.REFUSED.prefix()
              + reason
              + (temporary ? "\n" + ReplyCode.TEMPORARY : "")
              + "\n\n";
      case Failed(String reason) -> ReplyCode.ERROR.prefix() + reason + "\n\n";
    };
  }

  private static boolean isSingleNonEmptyLine(String text) {
    return !text.isEmpty() && text.indexOf('\n') < 0;
  }
}

package heartbeat4j.protocol.model.step;

import static heartbeat4j.protocol.model.Invariants.check;

/**
 * The result of an attempt to fence a node.
 *
 * @param reason the device's message; may be empty after a success
 */
public record FenceResult(Verdict verdict, String reason) {
  public FenceResult {
    check(verdict == Verdict.OK || !reason.isEmpty(), "%s without a reason", verdict);
  }

  /** The outcome, with its value in the {@code stonith} message. */
  public enum Verdict {
    OK("OK"),
    BAD_HOST("badhost"),
    BAD("bad");

    private final String word;

    Verdict(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }
}

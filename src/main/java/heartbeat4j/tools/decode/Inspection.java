package heartbeat4j.tools.decode;

import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.Packet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of inspecting one captured packet.
 *
 * @param bytes its length
 * @param packet its fields, as far as they could be read
 * @param problem why a node would drop it
 */
record Inspection(
    int bytes, Optional<Packet> packet, List<Signature> signatures, Optional<String> problem) {
  Inspection {
    signatures = List.copyOf(signatures);
  }

  /** An outer or inner signature, and the result of verifying it with the given keys. */
  record Signature(Place place, String text, Verification verification, String detail) {}

  /** Whether a signature covers the datagram or the message inside it. */
  enum Place {
    OUTER,
    INNER;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The result of verifying a signature. */
  enum Verification {
    VALID("valid"),
    WRONG("wrong"),
    NOT_CHECKED("not checked");

    private final String label;

    Verification(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  List<Field> fields() {
    return packet.map(Packet::fields).orElse(List.of());
  }

  /** False when it is malformed or wrongly signed. */
  boolean isValid() {
    return problem.isEmpty()
        && signatures.stream().noneMatch(s -> s.verification() == Verification.WRONG);
  }
}

package heartbeat4j.protocol.wire;

import java.util.List;

/**
 * One field of a packet. Operators and scripts supply the text, so a field may contain values that
 * cannot be sent; the encoder refuses those.
 */
public record Field(String name, Value value) {
  public static Field text(String name, String text) {
    return new Field(name, new Text(text));
  }

  public static Field binary(String name, byte[] bytes) {
    return new Field(name, new Binary(Octets.of(bytes)));
  }

  /** A field value; its kind determines the type digit that precedes the name. */
  public sealed interface Value {
    default char typeDigit() {
      return switch (this) {
        case Text _ -> '0';
        case Binary _ -> '1';
        case Struct _ -> '2';
        case TextList _ -> '3';
        case Compressed _ -> '4';
      };
    }

    /** The name of the kind, for display. */
    default String typeName() {
      return switch (this) {
        case Text _ -> "text";
        case Binary _ -> "binary";
        case Struct _ -> "struct";
        case TextList _ -> "list";
        case Compressed _ -> "compressed";
      };
    }
  }

  /**
   * Type 0. Bytes that are not valid UTF-8 are mapped to U+DC80 to U+DCFF, so that every text is
   * encoded back to its original bytes.
   */
  public record Text(String text) implements Value {}

  /** Type 1. */
  public record Binary(Octets octets) implements Value {}

  /** Type 2, a nested message; type 5 is also read as this. */
  public record Struct(List<Field> fields) implements Value {
    public Struct {
      fields = List.copyOf(fields);
    }
  }

  /** Type 3, a list of strings; neither the list nor an element may be empty. */
  public record TextList(List<String> texts) implements Value {
    public TextList {
      texts = List.copyOf(texts);
    }
  }

  /** Type 4, a compressed struct; {@link PacketCodec#inflateStruct} opens it. */
  public record Compressed(Octets octets) implements Value {}
}

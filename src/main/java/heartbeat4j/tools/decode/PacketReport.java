package heartbeat4j.tools.decode;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import heartbeat4j.protocol.wire.Compression;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.Packet;
import heartbeat4j.protocol.wire.PacketCodec;
import heartbeat4j.tools.decode.Inspection.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats one inspected packet as text or JSON. */
public final class PacketReport {
  private static final String INDENT = "  ";

  private final Inspection inspection;

  PacketReport(Inspection inspection) {
    this.inspection = inspection;
  }

  /** False when the packet is malformed or wrongly signed. */
  public boolean isValid() {
    return inspection.isValid();
  }

  /** The first line is the heading, the others are indented. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(heading());
    addFields(lines, INDENT, inspection.fields());
    for (Signature signature : inspection.signatures()) {
      lines.add(
          INDENT
              + signature.place().label()
              + " signature: "
              + signature.verification().label()
              + " ("
              + signature.detail()
              + ")");
    }
    inspection.problem().ifPresent(problem -> lines.add(INDENT + "malformed: " + problem));
    return lines;
  }

  private String heading() {
    String size = inspection.bytes() + " bytes";
    if (inspection.packet().isEmpty()) {
      return "unreadable packet, " + size;
    }
    Packet packet = inspection.packet().get();
    String compressed =
        packet.compression().map(c -> ", " + c.keyword() + " compressed").orElse("");
    return encodingName(packet.encoding()) + ", " + size + compressed;
  }

  private static String encodingName(Encoding encoding) {
    return encoding.name().toLowerCase(Locale.ROOT);
  }

  private static void addFields(List<String> lines, String indent, List<Field> fields) {
    int width =
        fields.stream().mapToInt(f -> escapeControlCharacters(f.name()).length()).max().orElse(0);
    for (Field field : fields) {
      String name = escapeControlCharacters(field.name());
      String start = indent + name + " ".repeat(width - name.length()) + INDENT;
      switch (field.value()) {
        case Field.Text(String text) ->
            lines.add(
                start
                    + "text    "
                    + escapeControlCharacters(text)
                    + describeHexValue(field.name(), text));
        case Field.Binary(var octets) -> lines.add(start + "binary  " + octets);
        case Field.TextList(List<String> texts) ->
            lines.add(start + "list    " + escapeControlCharacters(String.join(" | ", texts)));
        case Field.Struct(List<Field> inner) -> {
          lines.add(start + "struct");
          addFields(lines, indent + INDENT, inner);
        }
        case Field.Compressed compressed -> {
          lines.add(start + "compressed struct");
          addUnpackedFields(lines, indent + INDENT, compressed, fields);
        }
      }
    }
  }

  private static void addUnpackedFields(
      List<String> lines, String indent, Field.Compressed value, List<Field> siblings) {
    switch (PacketCodec.inflateStruct(value, siblings)) {
      case Decoded.Accepted<Field.Struct>(Field.Struct(List<Field> fields)) ->
          addFields(lines, indent, fields);
      case Decoded.Rejected<Field.Struct>(String reason) ->
          lines.add(indent + "unreadable: " + reason);
    }
  }

  /** Converts the known hexadecimal fields to a readable form. */
  private static String describeHexValue(String name, String text) {
    if (!text.matches("[0-9a-fA-F]{1,12}")) {
      return "";
    }
    long number = Long.parseLong(text, 16);
    return switch (name) {
      case "dt" -> "  (" + number + " ms)";
      case "ts" -> "  (" + Instant.ofEpochSecond(number) + ")";
      case "seq", "ackseq" -> "  (" + number + ")";
      default -> "";
    };
  }

  /** A packet must not be able to write control sequences to the terminal. */
  private static String escapeControlCharacters(String text) {
    StringBuilder escaped = new StringBuilder();
    text.chars()
        .forEach(c -> {
          if (c == '\n') {
            escaped.append("\\n");
          } else if (Character.isISOControl(c) || Character.isSurrogate((char) c)) {
            escaped.append(String.format("\\u%04x", c));
          } else {
            escaped.append((char) c);
          }
        });
    return escaped.toString();
  }

  /** Formats the packet as one line of JSON. */
  public String toJson() {
    JsonObject json = new JsonObject();
    json.addProperty("good", isValid());
    json.addProperty("bytes", inspection.bytes());
    inspection
        .packet()
        .ifPresent(packet -> {
          json.addProperty("encoding", encodingName(packet.encoding()));
          packet
              .compression()
              .map(Compression::keyword)
              .ifPresent(algorithm -> json.addProperty("compression", algorithm));
          json.add("fields", toJson(packet.fields()));
        });
    JsonArray signatures = new JsonArray();
    inspection.signatures().forEach(signature -> signatures.add(toJson(signature)));
    json.add("signatures", signatures);
    inspection.problem().ifPresent(problem -> json.addProperty("problem", problem));
    return json.toString();
  }

  private static JsonObject toJson(Signature signature) {
    JsonObject json = new JsonObject();
    json.addProperty("place", signature.place().label());
    json.addProperty("signature", signature.text());
    json.addProperty("verdict", signature.verification().label());
    json.addProperty("detail", signature.detail());
    return json;
  }

  private static JsonArray toJson(List<Field> fields) {
    JsonArray array = new JsonArray();
    for (Field field : fields) {
      JsonObject json = new JsonObject();
      json.addProperty("name", field.name());
      json.addProperty("type", field.value().typeName());
      switch (field.value()) {
        case Field.Text(String text) -> json.addProperty("value", text);
        case Field.Binary(var octets) -> json.addProperty("hex", octets.toString());
        case Field.TextList(List<String> texts) -> {
          JsonArray list = new JsonArray();
          texts.forEach(list::add);
          json.add("list", list);
        }
        case Field.Struct(List<Field> inner) -> json.add("fields", toJson(inner));
        case Field.Compressed compressed -> addUnpackedFieldsToJson(json, compressed, fields);
      }
      array.add(json);
    }
    return array;
  }

  private static void addUnpackedFieldsToJson(
      JsonObject json, Field.Compressed value, List<Field> siblings) {
    json.addProperty("hex", value.octets().toString());
    switch (PacketCodec.inflateStruct(value, siblings)) {
      case Decoded.Accepted<Field.Struct>(Field.Struct(List<Field> fields)) ->
          json.add("fields", toJson(fields));
      case Decoded.Rejected<Field.Struct>(String reason) -> json.addProperty("problem", reason);
    }
  }
}

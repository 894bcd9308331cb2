package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.ControlCharacters;
import java.util.List;
import java.util.Optional;

/**
 * Validates fields before they are sent. A netstring that breaks these rules crashes the master
 * process of a Heartbeat 3 peer, and this is the only check on text that scripts supply.
 */
final class FieldValidator {
  private final boolean classic;
  private int count;

  private FieldValidator(boolean classic) {
    this.classic = classic;
  }

  /**
   * Returns the first problem, if any.
   *
   * @param classic whether the fields are also written in the more restrictive classic format
   */
  static Optional<String> findProblem(List<Field> fields, boolean classic) {
    return Optional.ofNullable(new FieldValidator(classic).findProblem(fields, 0));
  }

  private String findProblem(List<Field> fields, int depth) {
    if (depth > Limits.DEPTH_MAX) {
      return "structs nested deeper than " + Limits.DEPTH_MAX;
    }
    for (Field field : fields) {
      String problem = findProblem(field, depth);
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  private String findProblem(Field field, int depth) {
    String name = field.name();
    if (!FieldReader.isValidFieldName(name)
        || !isEncodable(name, depth)
        || containsNewlineEscape(name)) {
      return "malformed field name \"" + excerpt(name) + "\"";
    }
    if (++count > Limits.FIELDS_MAX) {
      return "more than " + Limits.FIELDS_MAX + " fields";
    }
    return switch (field.value()) {
      case Field.Text(String text) ->
          isEncodable(text, depth) && !containsNewlineEscape(text)
              ? null
              : invalidValueMessage(name, text);
      case Field.Struct(List<Field> fields) -> findProblem(fields, depth + 1);
      case Field.TextList(List<String> texts) -> findListProblem(name, texts, depth);
      case Field.Binary _, Field.Compressed _ -> null;
    };
  }

  private static String invalidValueMessage(String name, String text) {
    return "field " + name + " has a value that cannot be sent: \"" + excerpt(text) + "\"";
  }

  private String findListProblem(String name, List<String> texts, int depth) {
    if (texts.isEmpty()) {
      return "field " + name + ": empty list";
    }
    count += texts.size();
    if (count > Limits.FIELDS_MAX) {
      return "more than " + Limits.FIELDS_MAX + " fields";
    }
    for (String text : texts) {
      boolean hasNewline = classic && (text.indexOf('\n') >= 0 || containsNewlineEscape(text));
      if (text.isEmpty() || hasNewline || !isEncodable(text, depth)) {
        return invalidValueMessage(name, text);
      }
    }
    return FieldWriter.encodeList(texts).length > Limits.LIST_BYTES_MAX
        ? "field " + name + ": list of more than " + Limits.LIST_BYTES_MAX + " bytes"
        : null;
  }

  private boolean isEncodable(String text, int depth) {
    return text.indexOf(0) < 0
        && LosslessUtf8.isEncodable(text)
        && !(classic && depth > 0 && text.chars().anyMatch(ClassicDelimiters::isReserved));
  }

  /**
   * Whether the text contains the byte that stands for a newline in the classic format, and so
   * would not be decoded unchanged.
   */
  private boolean containsNewlineEscape(String text) {
    return classic && text.indexOf(ClassicDelimiters.TEXT_NEWLINE) >= 0;
  }

  private static final int SHOWN_MAX = 60;

  /** The start of a name or value, on one line, for an error message. */
  static String excerpt(String text) {
    String start = text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
    return ControlCharacters.asciiToQuestionMarks(start);
  }
}

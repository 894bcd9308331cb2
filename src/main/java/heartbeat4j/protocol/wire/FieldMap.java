package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Message.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Looks up the fields of one message by name; of duplicates, the first wins. It records the first
 * error, after which the returned values are meaningless.
 */
final class FieldMap {
  private static final NodeName INVALID_NODE = new NodeName("?");

  private final List<Field> fields;
  private final Map<String, Field.Value> firstByName;
  private final Set<String> consumed;
  private final ParsedTexts parseCache;
  private String problem = "";

  FieldMap(List<Field> fields) {
    this(fields, new ParsedTexts());
  }

  FieldMap(List<Field> fields, ParsedTexts parseCache) {
    this(fields, HashMap.newHashMap(fields.size()), HashSet.newHashSet(fields.size()), parseCache);
    for (Field field : fields) {
      firstByName.putIfAbsent(field.name(), field.value());
    }
  }

  private FieldMap(
      List<Field> fields,
      Map<String, Field.Value> firstByName,
      Set<String> consumed,
      ParsedTexts parseCache) {
    this.fields = fields;
    this.firstByName = firstByName;
    this.consumed = consumed;
    this.parseCache = parseCache;
  }

  /** A view that shares the fields and their consumed state, but records its own errors. */
  FieldMap withOwnErrors() {
    return new FieldMap(fields, firstByName, consumed, parseCache);
  }

  Optional<String> firstError() {
    return problem.isEmpty() ? Optional.empty() : Optional.of(problem);
  }

  /** The value, or the first error. */
  <T> Decoded<T> acceptUnlessFailed(Supplier<T> value) {
    return problem.isEmpty()
        ? new Decoded.Accepted<>(value.get())
        : new Decoded.Rejected<>(problem);
  }

  /** The text fields that were not consumed, in order. */
  List<Text> unconsumedTexts() {
    List<Text> rest = new ArrayList<>();
    for (Field field : fields) {
      if (field.value() instanceof Field.Text(String text) && !consumed.contains(field.name())) {
        rest.add(new Text(field.name(), text));
      }
    }
    return rest;
  }

  /**
   * Marks all fields of this name as consumed, which excludes them from {@link #unconsumedTexts}.
   */
  void consume(String name) {
    consumed.add(name);
  }

  void recordError(String reason) {
    if (problem.isEmpty()) {
      problem = reason;
    }
  }

  private void recordInvalidValue(String name, String value, String expected) {
    recordError(name + "=" + FieldValidator.excerpt(value) + " is not " + expected);
  }

  Optional<String> optionalText(String name) {
    consume(name);
    return switch (firstByName.get(name)) {
      case null -> Optional.empty();
      case Field.Text(String text) -> Optional.of(text);
      case Field.Binary _, Field.Struct _, Field.TextList _, Field.Compressed _ -> {
        recordError(name + " is not a text field");
        yield Optional.empty();
      }
    };
  }

  String requiredText(String name) {
    Optional<String> text = optionalText(name);
    if (text.isEmpty()) {
      recordError(name + " is missing");
    }
    return text.orElse("");
  }

  /** Parses a text that rarely changes between messages; see {@link ParsedTexts#parse}. */
  <T> T parseCached(Function<String, T> parser, String text) {
    return parseCache.parse(parser, text);
  }

  String requiredNonEmptyText(String name) {
    String text = requiredText(name);
    if (text.isEmpty()) {
      recordError(name + " is empty");
    }
    return text;
  }

  /** Consumes the field and returns true if it has exactly this text. */
  boolean consumeIfEquals(String name, String text) {
    boolean same =
        firstByName.get(name) instanceof Field.Text(String actual) && actual.equals(text);
    if (same) {
      consume(name);
    }
    return same;
  }

  boolean has(String name) {
    return firstByName.containsKey(name);
  }

  OptionalLong optionalHex(String name) {
    Optional<String> text = optionalText(name);
    return text.isEmpty() ? OptionalLong.empty() : parseHex(name, text.get());
  }

  private OptionalLong parseHex(String name, String text) {
    return parseNumber(name, text, 16, "a hexadecimal number");
  }

  long requiredHex(String name) {
    return parseHex(name, requiredText(name)).orElse(0);
  }

  long requiredPositiveHex(String name) {
    String text = requiredText(name);
    long value = parseHex(name, text).orElse(0);
    if (value == 0) {
      recordInvalidValue(name, text, "a hexadecimal number above 0");
    }
    return value;
  }

  long requiredDecimal(String name) {
    return parseNumber(name, requiredText(name), 10, "a decimal number").orElse(0);
  }

  private OptionalLong parseNumber(String name, String text, int radix, String expected) {
    OptionalLong number = Numbers.parse(text, radix);
    if (number.isEmpty()) {
      recordInvalidValue(name, text, expected + " of up to 63 bits");
    }
    return number;
  }

  /** The TTL is informational, so a missing or malformed value becomes 0. */
  int ttl() {
    long ttl = Numbers.parse(optionalText("ttl").orElse("0"), 10).orElse(0);
    return ttl > Integer.MAX_VALUE ? 0 : (int) ttl;
  }

  NodeName requiredNode(String name) {
    requiredText(name);
    return optionalNode(name).orElse(INVALID_NODE);
  }

  /** Not converted to lower case: Heartbeat compares node names in packets exactly. */
  Optional<NodeName> optionalNode(String name) {
    Optional<String> text = optionalText(name);
    if (text.isPresent() && !NodeName.isValid(text.get())) {
      recordInvalidValue(name, text.get(), "a node name");
      return Optional.empty();
    }
    return text.map(NodeName::new);
  }

  NodeUuid uuidOrUnknown(String name) {
    consume(name);
    return switch (firstByName.get(name)) {
      case null -> NodeUuid.UNKNOWN;
      case Field.Binary(Octets octets) when octets.length() == NodeUuid.BYTES ->
          NodeUuid.of(octets.bytes());
      case Field.Text _, Field.Binary _, Field.Struct _, Field.TextList _, Field.Compressed _ -> {
        recordError(name + " is not 16 bytes of binary");
        yield NodeUuid.UNKNOWN;
      }
    };
  }

  Holdings requiredHoldings(String name) {
    String token = requiredText(name);
    Optional<Holdings> holdings = Holdings.parse(token);
    if (holdings.isEmpty()) {
      recordInvalidValue(name, token, "none, local, foreign or all");
    }
    return holdings.orElse(Holdings.NONE);
  }

  Optional<Boolean> optionalFlag(String name) {
    Optional<String> text = optionalText(name);
    if (text.isPresent() && !text.get().equals("0") && !text.get().equals("1")) {
      recordInvalidValue(name, text.get(), "0 or 1");
    }
    return text.map("1"::equals);
  }

  /** A required text field with one of these values. */
  String requiredOneOf(String name, List<String> allowed) {
    String text = requiredText(name);
    if (!allowed.contains(text)) {
      recordInvalidValue(name, text, "one of " + String.join(", ", allowed));
    }
    return text;
  }
}

package heartbeat4j.config.hacf;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Directive.Syntax;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The values of the scalar directives of ha.cf, as written and as parsed.
 *
 * <p>A value that cannot be parsed has only its text. Accessing a directive with another type than
 * its {@link Syntax} is a bug and fails, so that it cannot be mistaken for an absent value.
 */
public final class ScalarValues {
  /** In the order of first occurrence, in which the parameters are printed. */
  private final Map<Directive, String> texts = new LinkedHashMap<>();

  private final Map<Directive, Duration> durations = new EnumMap<>(Directive.class);
  private final Map<Directive, Integer> numbers = new EnumMap<>(Directive.class);
  private final Map<Directive, Boolean> booleans = new EnumMap<>(Directive.class);

  ScalarValues() {}

  /** The value as written, valid or not. */
  public Optional<String> text(Directive directive) {
    checkScalar(directive);
    return Optional.ofNullable(texts.get(directive));
  }

  public boolean isSetTo(Directive directive, String text) {
    return text(directive).filter(text::equals).isPresent();
  }

  /** The constant that a validated value names, such as FENCE_ME for {@code fence-me}. */
  public <E extends Enum<E>> Optional<E> enumValue(Directive directive, Class<E> type) {
    checkSyntax(directive, Syntax.TEXT);
    return text(directive)
        .map(text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_')));
  }

  public Optional<Duration> duration(Directive directive) {
    checkSyntax(directive, Syntax.TIME);
    return Optional.ofNullable(durations.get(directive));
  }

  Optional<Long> millis(Directive directive) {
    return duration(directive).map(Duration::toMillis);
  }

  public OptionalInt number(Directive directive) {
    checkSyntax(directive, Syntax.NUMBER);
    Integer number = numbers.get(directive);
    return number == null ? OptionalInt.empty() : OptionalInt.of(number);
  }

  public Optional<Boolean> bool(Directive directive) {
    checkSyntax(directive, Syntax.BOOLEAN);
    return Optional.ofNullable(booleans.get(directive));
  }

  /** All values as scripts and API clients receive them. */
  public Map<String, String> textsByKeyword() {
    Map<String, String> byKeyword = new LinkedHashMap<>();
    texts.forEach((directive, text) -> byKeyword.put(directive.keyword(), text));
    return byKeyword;
  }

  void setText(Directive directive, String text) {
    checkScalar(directive);
    texts.put(directive, text);
  }

  void setTextIfAbsent(Directive directive, String text) {
    checkScalar(directive);
    texts.putIfAbsent(directive, text);
  }

  void setMillis(Directive directive, long millis) {
    checkSyntax(directive, Syntax.TIME);
    durations.put(directive, Duration.ofMillis(millis));
  }

  void clearDuration(Directive directive) {
    checkSyntax(directive, Syntax.TIME);
    durations.remove(directive);
  }

  void setNumber(Directive directive, int number) {
    checkSyntax(directive, Syntax.NUMBER);
    numbers.put(directive, number);
  }

  void setBool(Directive directive, boolean value) {
    checkSyntax(directive, Syntax.BOOLEAN);
    booleans.put(directive, value);
  }

  private static void checkScalar(Directive directive) {
    check(directive.isScalar(), "%s is not a scalar", directive);
  }

  private static void checkSyntax(Directive directive, Syntax syntax) {
    check(directive.syntax() == syntax, "%s is not of type %s", directive, syntax);
  }
}

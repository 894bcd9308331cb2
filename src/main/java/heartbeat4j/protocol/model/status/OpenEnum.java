package heartbeat4j.protocol.model.status;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * An enum value in the status document, which may be one that this release does not know. A daemon
 * of another release or a peer can report such a value. It matches no constant, and is displayed
 * and written back unchanged.
 *
 * @param constant absent if this release does not know the value
 * @param text the value in JSON and on the screen
 */
public record OpenEnum<E extends Enum<E>>(Optional<E> constant, String text) {
  public static <E extends Enum<E>> OpenEnum<E> of(E constant) {
    return new OpenEnum<>(Optional.of(constant), textOf(constant));
  }

  /** Accepts any text; {@code constants} are the {@code values()} of the enum. */
  public static <E extends Enum<E>> OpenEnum<E> parse(E[] constants, String text) {
    for (E constant : constants) {
      if (textOf(constant).equals(text)) {
        return new OpenEnum<>(Optional.of(constant), text);
      }
    }
    return new OpenEnum<>(Optional.<E>empty(), text);
  }

  /** For example, "not armed" for {@code NOT_ARMED}. Renaming a constant changes the JSON. */
  public static String textOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public boolean is(E expected) {
    return constant.isPresent() && constant.get() == expected;
  }

  public boolean isAnyOf(Set<E> expected) {
    return constant.isPresent() && expected.contains(constant.get());
  }

  @Override
  public String toString() {
    return text;
  }
}

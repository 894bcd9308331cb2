package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Behaviour that must not depend on the default locale. */
@Isolated("the default locale also changes how concurrent tests format numbers")
class DefaultLocaleTest {
  @Test
  void nodeNamesFoldTheSameInEveryLocale() {
    Locale before = Locale.getDefault();
    try {
      Locale.setDefault(Locale.of("tr"));
      assertEquals("linux", NodeName.of("LINUX").text());
    } finally {
      Locale.setDefault(before);
    }
  }
}

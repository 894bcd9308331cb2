package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuArchitectureTest {
  @ParameterizedTest
  @CsvSource({"amd64, false", "aarch64, false", "ppc64le, true", "mips64el, true", "arm, true"})
  void unsupportedArchitectureIsRefused(String name, boolean refused) {
    assertEquals(refused, Architecture.unsupportedReason(name).isPresent());
  }
}

package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.wire.Vectors;
import heartbeat4j.protocol.wire.auth.Method;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The installed subset of Bouncy Castle supports every signing method. */
class DigestsIT {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CRC")
  void everyMethodOfSigningIsInstalled(Method method) throws IOException {
    Vectors.Vector packet =
        Vectors.load().stream()
            .filter(vector -> vector.name().equals("status-active-sha1"))
            .findFirst()
            .orElseThrow();
    String decode = "echo \"$1\" | \"$0\" decode --json --key \"$2:$3\"";

    Shell.Output output =
        Shell.run(
            List.of(
                "sh",
                "-c",
                decode,
                Program.HEARTBEAT4J.command("ha"),
                packet.hex(),
                method.word(),
                packet.key()));

    boolean signedByIt = method.word().equals(packet.method());
    String verdict = signedByIt ? "valid" : "wrong";
    assertTrue(output.text().contains("\"verdict\":\"" + verdict + "\""), output.text());
    assertEquals(signedByIt ? 0 : 1, output.exit());
  }
}

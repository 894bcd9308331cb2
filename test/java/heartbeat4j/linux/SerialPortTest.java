package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SerialPortTest {
  /**
   * Creates a pseudo-terminal and prints its name. With the argument "true", TIOCSLCKTRMIOS locks
   * its rate, so that it ignores a new one as a slow port does.
   */
  private static final String TERMINAL =
      """
      use Fcntl;
      my ($unlock, $number) = (pack("i", 0), pack("i", 0));
      my $rate = pack("I3 x52", 0, 0, 0x100f);
      sysopen(my $master, "/dev/ptmx", O_RDWR | O_NOCTTY) or die $!;
      ioctl($master, 0x40045431, $unlock) && ioctl($master, 0x80045430, $number) or die $!;
      $ARGV[0] ne "true" or ioctl($master, 0x5457, $rate) or die $!;
      $| = 1;
      print "/dev/pts/", unpack("i", $number), "\\n";
      <STDIN>;
      """;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rateThatTheDeviceIgnoresIsNoticed(boolean locked) throws Exception {
    Process terminal = new ProcessBuilder("perl", "-e", TERMINAL, "" + locked).start();
    try (BufferedReader output = terminal.inputReader()) {
      String device = output.readLine();
      assumeTrue(device != null, "needs pseudo-terminals, and root to lock their rate");

      try (SerialPort port = SerialPort.open(device, 230400)) {
        assertEquals(!locked, port.isRateAccepted());
      }
    } finally {
      terminal.destroy();
    }
  }
}

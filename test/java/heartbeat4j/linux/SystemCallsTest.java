package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.address.ScriptCall;
import heartbeat4j.protocol.model.Moment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SystemCallsTest {
  @TempDir Path directory;

  @Test
  void bootClockGoesForwardAndAgreesWithTheKernelsUptime() throws Exception {
    Moment before = BootClock.now();
    double uptime = Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
    Moment after = BootClock.now();

    assertTrue(after.hasReached(before));
    // The kernel prints hundredths of a second.
    assertTrue(before.nanos() / 1e9 <= uptime + 0.011, before + " " + uptime);
    assertTrue(after.nanos() / 1e9 >= uptime - 0.011, after + " " + uptime);
  }

  @Test
  void userIdIsTheEffectiveUidOfTheProcess() throws Exception {
    String line =
        Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(l -> l.startsWith("Uid:"))
            .findFirst()
            .orElseThrow();

    assertEquals(Integer.parseInt(line.split("\\s+")[2]), Libc.effectiveUserId());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "an_interface_name_too_long", "none0"})
  void bindingToAnInvalidInterfaceThrowsWithItsName(String device) throws Exception {
    try (DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET)) {
      var failure = assertThrows(IOException.class, () -> Libc.bindToDevice(channel, device));

      assertTrue(failure.getMessage().contains(device), failure.getMessage());
    }
  }

  @Test
  void socketIsBoundToItsInterface() throws Exception {
    ScriptCall.assumeAvailable(ScriptCall.hasCommand("ss"), "iproute2");
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET)) {
      Libc.bindToDevice(channel, "lo");

      channel.bind(new InetSocketAddress(loopback, 0));

      int port = ((InetSocketAddress) channel.getLocalAddress()).getPort();
      ScriptCall sockets = ScriptCall.run(directory, Map.of(), List.of("ss", "-uan"));
      assertTrue(sockets.output().contains("127.0.0.1%lo:" + port), sockets.output());
    }
  }

  @Test
  void refusedRealtimePriorityIsAFailureAndFallsBackToTheLowestNiceValue() throws Exception {
    String lowest = niceValueOfNewThreadAfter(Libc::prioritizeCurrentThread);
    List<Outcome> outcomes = new ArrayList<>();

    String nice = niceValueOfNewThreadAfter(() -> outcomes.add(Libc.setRealtimePriority(1000)));

    var failed = assertInstanceOf(Outcome.Failed.class, outcomes.getFirst());
    assertTrue(failed.reason().startsWith("cannot set realtime priority 1000: "));
    assertEquals(lowest, nice);
  }

  private static String niceValueOfNewThreadAfter(Runnable change) throws Exception {
    FutureTask<String> stat =
        new FutureTask<>(() -> {
          change.run();
          return Files.readString(Path.of("/proc/thread-self/stat"));
        });
    Thread.ofPlatform().start(stat);
    return stat.get().replaceAll(".*\\) ", "").split(" ")[16];
  }

  @Test
  void cgroupOfTheCpuControllerIsNamedWithBothVersions() {
    assertEquals("/a", CpuCgroup.of(List.of("0::/c", "5:cpuset:/b", "4:cpu,cpuacct:/a")));
    assertEquals("/c", CpuCgroup.of(List.of("5:cpuset:/b", "0::/c")));
  }

  @Test
  void signallingProcessGroupZeroOrOneIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> Libc.signalProcessGroup(1, Libc.SIGTERM));
    assertThrows(IllegalArgumentException.class, () -> Libc.signalProcessGroup(0, Libc.SIGTERM));
  }

  @ParameterizedTest
  @EnumSource(Signals.Name.class)
  void signalInvokesItsRegisteredHandler(Signals.Name name) throws Exception {
    CountDownLatch received = new CountDownLatch(1);
    // A process started in the background inherits ignored signals; reset them as the daemon
    // does.
    assertEquals(new Outcome.Done(), Signals.resetIgnored());
    assertEquals(new Outcome.Done(), Signals.installHandler(name, received::countDown));

    String pid = Long.toString(ProcessHandle.current().pid());
    assertEquals(0, new ProcessBuilder("kill", "-" + name, pid).start().waitFor());

    assertTrue(received.await(60, TimeUnit.SECONDS));
  }

  @Test
  void facilitiesHaveTheNumbersOfSyslog() {
    assertEquals(Optional.of(3), SyslogFacility.code("daemon"));
    assertEquals(Optional.of(16), SyslogFacility.code("local0"));
    assertEquals(Optional.of(23), SyslogFacility.code("LOCAL7"));
    assertEquals(Optional.of(10), SyslogFacility.code("authpriv"));
    assertEquals(Optional.empty(), SyslogFacility.code("none"));
    assertEquals(Optional.empty(), SyslogFacility.code("local8"));
  }

  @Test
  void syslogWithoutADaemonDoesNotThrow() {
    try (NativeSyslog log = NativeSyslog.open("heartbeat", 16)) {
      log.log(NativeSyslog.Severity.INFO, "100%s of %n is text, and \0 too");
    }
  }

  @Test
  void sdNotifySendsTheStateToTheSocket() throws Exception {
    Path socket = directory.resolve("notify");
    Process receiver =
        new ProcessBuilder(
                "python3",
                "-c",
                """
                import socket, sys
                s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
                s.bind(sys.argv[1])
                print('bound', flush=True)
                print(s.recv(99).decode())
                """,
                socket.toString())
            .start();
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(receiver.getInputStream(), StandardCharsets.UTF_8))) {
      assertEquals("bound", lines.readLine());

      assertEquals(new Outcome.Done(), new SdNotify(socket.toString()).sendState("READY=1"));

      assertEquals("READY=1", lines.readLine());
    } finally {
      receiver.destroyForcibly();
    }
  }

  @Test
  void sdNotifyIgnoresAnUnsetSocketAndFailsOnAnUnreachableOne() {
    assertEquals(new Outcome.Done(), new SdNotify("").sendState("READY=1"));
    for (String path : List.of(directory.resolve("none").toString(), "relative", "@none")) {
      var failed = assertInstanceOf(Outcome.Failed.class, new SdNotify(path).sendState("READY=1"));
      assertTrue(failed.reason().contains(path), failed.reason());
    }
  }

  @Test
  void loadAverageIsOneLineOrNotAvailable() {
    assertTrue(LoadAverage.read().matches("[0-9.]+ [0-9.]+ [0-9.]+ \\d+/\\d+ \\d+"));
    assertEquals("n/a", LoadAverage.read(directory.resolve("none")));
  }
}

package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldReportsTest {
  private static final Resource DISK = Resource.parse("srv.mount");
  private static final BlockDevice DEVICE = new BlockDevice("8:17", "", "/dev/sdb1");
  private static final Hold HOLD = Hold.stalled(DEVICE);

  private final List<Notice> log = new ArrayList<>();
  private long nanos;
  private final HoldReports reports = new HoldReports(log::add, () -> nanos);

  @Test
  void timeoutIsRememberedAndLoggedOnceWhileTheHoldIsConfirmed() {
    reports.reportTimeout(DISK, HOLD);

    for (int retry = 0; retry < 3; retry++) {
      nanos += HoldReports.LIFETIME.toNanos() - 1;
      reports.report(DISK, HOLD);
    }

    assertTrue(reports.hasOutlastedTimeout(DISK));
    assertEquals(1, log.size());
  }

  @Test
  void reportThatNoCallConfirmsExpires() {
    reports.reportTimeout(DISK, HOLD);

    nanos += HoldReports.LIFETIME.toNanos();

    assertFalse(reports.hasOutlastedTimeout(DISK));
    assertEquals(List.of(), reports.statusRows());
  }

  @Test
  void statusNamesThreeHoldersWithoutControlCharacters() {
    reports.report(DISK, Hold.by(DEVICE, List.of("a\u001b[2J", "b\nc", "d", "e", "f")));

    assertEquals("a; b c; d; and 2 more", reports.statusRows().getFirst().reason());
  }
}

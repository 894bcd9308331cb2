package heartbeat4j.daemon.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A device that the kernel has not released.
 *
 * @param device its path
 * @param holder a clause that says what keeps it in use
 */
record Hold(String device, String holder) {
  static final String OUTLASTS_STOP = "a stop would not end that, so planned moves wait";

  /** Further holders are only counted. */
  private static final int HOLDERS_MAX = 3;

  private static final String INVISIBLE =
      "the kernel keeps it open without a mount; if it was unmounted while frozen, mount it"
          + " again, run fsfreeze -u and unmount it";

  static Hold by(BlockDevice device, List<String> holders) {
    if (holders.isEmpty()) {
      return of(device, INVISIBLE);
    }
    int unnamed = holders.size() - HOLDERS_MAX;
    return of(
        device,
        String.join("; ", holders.stream().limit(HOLDERS_MAX).toList())
            + (unnamed > 0 ? "; and %d more".formatted(unnamed) : ""));
  }

  static Hold frozen(BlockDevice device, String directory) {
    return of(
        device,
        "%s is frozen, or its disk has stalled; let the backup end, or run fsfreeze -u %s"
            .formatted(directory, directory));
  }

  static Hold stalled(BlockDevice device) {
    return of(device, "the device does not answer");
  }

  private static Hold of(BlockDevice device, String holder) {
    return new Hold(printable(device.node()), printable(holder));
  }

  /** Any user can choose the name of a process. */
  private static String printable(String bytes) {
    String text = new String(ByteText.toBytes(bytes), StandardCharsets.UTF_8);
    return ScriptText.stripTerminalControls(text).replace('\n', ' ');
  }

  /** What happens if a stop, which begins now, waits in vain. */
  static String describeOutlook(Duration limit, StopFailure action) {
    return "unless that ends by %tT, the stop fails and %s"
        .formatted(
            System.currentTimeMillis() + limit.toMillis(),
            switch (action) {
              case REBOOT -> "this node reboots";
              case FENCE_ME -> "this node is fenced";
              case BLOCK -> "the group stays down";
            });
  }

  Hold with(String consequence) {
    return new Hold(device, holder + "; " + consequence);
  }

  Helper toStatusRow(Code code) {
    return Helper.failed(code, "device " + device, HelperStatus.IN_USE, holder);
  }

  String describe() {
    return device + ": " + holder;
  }
}

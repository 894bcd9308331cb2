package heartbeat4j.daemon.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.protocol.model.ScriptText;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A device that the kernel has not released.
 *
 * @param device its path
 * @param holder a clause that says what keeps it in use
 */
record Hold(String device, String holder) {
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

  String describe() {
    return device + ": " + holder;
  }
}

package heartbeat4j.daemon.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The devices that resources have mounted here, until the kernel has released them. Neither the
 * mount table nor an edited parameter file shows them after the unmount. A file under /run passes
 * them to the next daemon; a reboot clears it.
 */
final class MountRecords {
  private static final int FIELDS = 6;

  /**
   * A device that a resource has to release.
   *
   * @param resource the resource's key
   * @param numberOfFiles the device number that stat reports for its files
   */
  record Entry(String resource, BlockDevice device, String directory, String numberOfFiles) {}

  private final Path file;
  private final List<Entry> entries = new ArrayList<>();

  MountRecords(Path file) {
    this.file = file;
    try {
      for (String line : Files.readAllLines(file)) {
        List<String> fields =
            Stream.of(line.split(" ", -1)).map(it -> URLDecoder.decode(it, UTF_8)).toList();
        if (fields.size() >= FIELDS) {
          BlockDevice device = new BlockDevice(fields.get(1), fields.get(2), fields.get(3));
          entries.add(new Entry(fields.get(0), device, fields.get(4), fields.get(5)));
        }
      }
    } catch (IOException | IllegalArgumentException _) {
      // Without a record, the device in a resource's settings is examined.
    }
  }

  synchronized List<Entry> matching(Predicate<Entry> filter) {
    return entries.stream().filter(filter).toList();
  }

  /** Replaces the resource's entry for the same device. */
  synchronized void add(Entry entry) {
    if (!entries.contains(entry)) {
      entries.removeIf(it ->
          it.resource.equals(entry.resource) && it.device.number().equals(entry.device.number()));
      entries.add(entry);
      store();
    }
  }

  synchronized void removeAll(List<Entry> obsolete) {
    if (entries.removeAll(obsolete)) {
      store();
    }
  }

  private void store() {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.write(next, entries.stream().map(MountRecords::format).toList());
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Log.write(
          new Notice(Notice.Level.WARN, "Cannot record the mounted devices in " + file, "" + e));
    }
  }

  private static String format(Entry entry) {
    BlockDevice device = entry.device;
    return Stream.of(
            entry.resource,
            device.number(),
            device.sequence(),
            device.node(),
            entry.directory,
            entry.numberOfFiles)
        .map(it -> URLEncoder.encode(it, UTF_8))
        .collect(Collectors.joining(" "));
  }
}

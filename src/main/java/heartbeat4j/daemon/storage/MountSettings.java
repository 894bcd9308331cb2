package heartbeat4j.daemon.storage;

import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a resource is configured to mount, and where. Each character stands for one byte.
 *
 * @param source a path, a tag such as {@code UUID=...} or {@code -Ldata}, or a network share
 */
record MountSettings(String source, String directory, String type, String options) {
  private static final Pattern TAG =
      Pattern.compile("(?:((?:PART)?(?:UUID|LABEL)|ID)=|-([UL]) *|--(uuid|label)[ =])\"?(.+?)\"?");

  /** Identifies a device by its contents, as in fstab. */
  record Tag(String name, String value) {
    /** The link that udev maintains for it. */
    String link() {
      return "/dev/disk/by-" + name.toLowerCase(Locale.ROOT) + "/" + value.replace(" ", "\\x20");
    }
  }

  static boolean isClusterType(String type) {
    return ResourceIdentity.CLUSTER_FILE_SYSTEMS.contains(type);
  }

  Optional<Tag> tag() {
    Matcher parts = TAG.matcher(source);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String name = parts.group(1);
    if (name == null) {
      name = "U".equals(parts.group(2)) || "uuid".equals(parts.group(3)) ? "UUID" : "LABEL";
    }
    return Optional.of(new Tag(name, parts.group(4)));
  }

  /** A bind mount only borrows a file system that something else has mounted. */
  boolean isBind() {
    return hasOption("r?bind");
  }

  /** The agent passes the options to mount(8) as they are, so they may continue with its flags. */
  boolean isReadOnly() {
    return hasOption("\"?(.* )?(ro|ro=.*|-r|--read-only)( .*)?\"?");
  }

  boolean isSubvolume() {
    return hasOption("subvol(id)?=.*");
  }

  private boolean hasOption(String pattern) {
    return Arrays.stream(options.split(",")).anyMatch(it -> it.matches(pattern));
  }
}

package heartbeat4j.protocol.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The last administrative command for one target: maintenance, standby or disabled, on or off. One
 * that is off is kept, so that it overrides the stale copy of a node that was away.
 *
 * @param version higher than that of every setting known to the issuing node
 * @param node where the command was given
 * @param setAt Unix seconds, for display only
 * @param left time until it expires; relative, so that the nodes' clocks need not agree
 * @param resources checksums of the {@code ResourceIdentity} of the resources that the setting
 *     follows from line to line, sorted. Copies of one command are merged by union. Ended
 *     maintenance keeps them for the probes.
 */
public record AdminSetting(
    SettingKey key,
    boolean on,
    long version,
    NodeName node,
    String user,
    long setAt,
    Optional<Duration> left,
    List<String> resources) {
  /** The target of maintenance for the whole cluster. */
  public static final String CLUSTER = "*";

  /** Oldest first. An expired setting keeps its version, so "off" breaks the tie. */
  public static final Comparator<AdminSetting> BY_AGE =
      Comparator.comparingLong(AdminSetting::version)
          .thenComparing(AdminSetting::node)
          .thenComparing(it -> !it.on)
          .thenComparing(AdminSetting::key);

  /**
   * The most resources that a setting tracks across reloads; further ones are dropped. All settings
   * in one heartbeat share this limit.
   */
  public static final int RESOURCES_MAX = 4096;

  /**
   * The limit of active settings; further commands are refused. Merged partitions may hold more.
   */
  public static final int ON_MAX = 32;

  private static final Pattern CHECKSUM = Pattern.compile("[A-Za-z0-9_-]{6}");
  private static final Pattern TOKEN = Pattern.compile("[^\\x00-\\x20\\x7f]+");

  private static final Pattern ROW =
      Pattern.compile(
          "([a-z]+) (%1$s) (on|off) (\\d{1,18}) (%1$s) (%1$s) (\\d{1,12}) (\\d{1,12}|-)"
              .formatted(TOKEN));

  /** What an operator can switch on and off. */
  public enum Kind {
    /** The cluster does not manage a group, or any group. */
    MAINTENANCE,
    /** A node runs no groups. */
    STANDBY,
    /** A group runs nowhere. */
    DISABLED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Kind> parse(String word) {
      return Arrays.stream(values()).filter(it -> it.word().equals(word)).findFirst();
    }
  }

  /**
   * What a setting applies to.
   *
   * @param target a node, {@link #CLUSTER}, or the {@code ResourceKey.what} of a group's first
   *     resource, which the files of two nodes may spell differently; "=" and the group's name
   *     where several lines begin with that resource
   */
  public record SettingKey(Kind kind, String target) implements Comparable<SettingKey> {
    public SettingKey {
      check(TOKEN.matcher(target).matches(), "target \"%s\"", target);
    }

    /** Whether the target is a single group. */
    public boolean isForGroup() {
      return kind != Kind.STANDBY && !target.equals(CLUSTER);
    }

    @Override
    public int compareTo(SettingKey other) {
      return kind == other.kind ? target.compareTo(other.target) : kind.compareTo(other.kind);
    }
  }

  public AdminSetting {
    check(TOKEN.matcher(user).matches(), "user \"%s\"", user);
    check(version >= 0 && setAt >= 0, "version %d, set at %d", version, setAt);
    check(left.filter(Duration::isNegative).isEmpty(), "%s left", left);
    resources =
        resources.size() <= 1
            ? List.copyOf(resources)
            : resources.stream().distinct().sorted().limit(RESOURCES_MAX).toList();
  }

  public AdminSetting withKey(SettingKey changed) {
    return new AdminSetting(changed, on, version, node, user, setAt, left, resources);
  }

  public AdminSetting withVersionAndIssuer(long changed, NodeName issuer) {
    return new AdminSetting(key, on, changed, issuer, user, setAt, left, resources);
  }

  public AdminSetting withTimeLeft(Optional<Duration> changed) {
    return new AdminSetting(key, on, version, node, user, setAt, changed, resources);
  }

  public AdminSetting withResources(Collection<String> changed) {
    return new AdminSetting(key, on, version, node, user, setAt, left, List.copyOf(changed));
  }

  public AdminSetting withMoreResources(Collection<String> more) {
    return withResources(Stream.concat(resources.stream(), more.stream()).toList());
  }

  /** The expired form, which is identical on all nodes, whichever sees the timeout first. */
  public AdminSetting asExpired() {
    return new AdminSetting(
        key, /* on= */ false, version, node, user, setAt, Optional.empty(), resources);
  }

  /**
   * Formats the resources as one token. They are not part of {@link #formatRow}, whose format is
   * fixed.
   */
  public String formatResources() {
    return resources.isEmpty() ? "-" : String.join(",", resources);
  }

  /** Empty unless {@link #formatResources} could have written it. */
  public static Optional<List<String>> parseResources(String word) {
    List<String> checksums = word.equals("-") ? List.of() : List.of(word.split(",", -1));
    return Optional.of(checksums).filter(it -> it.stream().allMatch(CHECKSUM.asMatchPredicate()));
  }

  /** The eight fields used in heartbeats and on disk; the time left is in milliseconds. */
  public String formatRow() {
    return String.join(
        " ",
        key.kind().word(),
        key.target(),
        on ? "on" : "off",
        Long.toString(version),
        node.text(),
        user,
        Long.toString(setAt),
        left.map(it -> Long.toString(it.toMillis())).orElse("-"));
  }

  /** Empty unless {@link #formatRow} could have written it. */
  public static Optional<AdminSetting> parse(String row) {
    Matcher cells = ROW.matcher(row);
    if (!cells.matches() || !NodeName.isValid(cells.group(5))) {
      return Optional.empty();
    }
    Optional<Duration> left =
        Optional.of(cells.group(8))
            .filter(it -> !it.equals("-"))
            .map(it -> Duration.ofMillis(Long.parseLong(it)));
    return Kind.parse(cells.group(1))
        .map(kind ->
            new AdminSetting(
                new SettingKey(kind, cells.group(2)),
                cells.group(3).equals("on"),
                Long.parseLong(cells.group(4)),
                NodeName.of(cells.group(5)),
                cells.group(6),
                Long.parseLong(cells.group(7)),
                left,
                List.of()));
  }
}

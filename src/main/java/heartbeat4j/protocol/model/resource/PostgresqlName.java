package heartbeat4j.protocol.model.resource;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A PostgreSQL cluster, in the spellings that the commands need. */
public record PostgresqlName(int version, String cluster) {
  /** The oldest major version that can be replicated. */
  public static final int VERSION_MIN = 15;

  /**
   * The length is limited so that the database's health check can be named after it. A version such
   * as 9.6 is accepted, so that it can be refused as too old.
   */
  private static final Pattern INSTANCE =
      Pattern.compile("([1-9]\\d{0,2})(?:(?<=^9)\\.\\d)?/(\\w[\\w.-]{0,47})");

  /** Accepts the resource, also without {@code primary::} or {@code primary::postgresql::}. */
  public static Optional<PostgresqlName> parse(String text) {
    return ofInstance(text.replaceFirst("^(primary::)?postgresql::", ""));
  }

  /** Accepts only a name such as {@code 15/main}. */
  public static Optional<PostgresqlName> ofInstance(String text) {
    Matcher name = INSTANCE.matcher(text);
    return name.matches()
        ? Optional.of(new PostgresqlName(Integer.parseInt(name.group(1)), name.group(2)))
        : Optional.empty();
  }

  /** Empty for a resource of haresources that is no database. */
  public static Optional<PostgresqlName> ofResource(String text) {
    return parse(text).filter(it -> it.resource().equals(text));
  }

  public String resource() {
    return "primary::" + argument();
  }

  public String initCommand() {
    return "ha replica init " + argument();
  }

  private String argument() {
    return "postgresql::" + instance();
  }

  public String instance() {
    return version + "/" + cluster;
  }

  /** The command line of one of Debian's programs, such as {@code pg_ctlcluster}. */
  public String command(String program) {
    return program + " " + version + " " + cluster;
  }

  /** Whether this other resource starts the same server: its unit, or that of all clusters. */
  public boolean isStartedBy(Resource other) {
    String unit = other.script().replaceFirst("\\.service$", "");
    return unit.equals("postgresql") || unit.equals("postgresql@" + version + "-" + cluster);
  }
}

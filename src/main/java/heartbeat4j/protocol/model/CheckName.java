package heartbeat4j.protocol.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.regex.Pattern;

/** The name of a health check, as given in ha.cf: {@code chk_nginx}, {@code eth1}. */
public record CheckName(String text) implements Comparable<CheckName> {
  private static final String REPLICA_PREFIX = "replica:";
  private static final Pattern FORM = Pattern.compile("[!-~]{1,64}");

  public CheckName {
    check(isValid(text), "check name \"%s\"", text);
  }

  /** 1 to 64 visible ASCII characters. */
  public static boolean isValid(String text) {
    return FORM.matcher(text).matches();
  }

  /** The name of the check that is generated for a database instance, such as 15/main. */
  public static String ofReplica(String instance) {
    return REPLICA_PREFIX + instance;
  }

  /** Whether the name is one of {@link #ofReplica}. */
  public static boolean isOfReplica(String text) {
    return text.startsWith(REPLICA_PREFIX);
  }

  @Override
  public int compareTo(CheckName other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }
}

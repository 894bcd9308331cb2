package heartbeat4j.tools.admin;

import picocli.CommandLine.Option;

/** {@code --for}, for the commands whose setting can expire. */
final class ExpiryOption {
  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Expire after this time, such as 90s, 30m, 2h or 1d (default: never).")
  private String time = "";

  /** The duration as written; empty without the option. */
  String time() {
    return time;
  }
}

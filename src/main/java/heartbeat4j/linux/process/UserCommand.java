package heartbeat4j.linux.process;

/** Builds the shell code that runs an ha.cf command as a given user. */
final class UserCommand {
  private static final String COMMAND = "set -- /bin/sh -c \"exec $c \\\"\\$@\\\"\" sh \"$@\"; ";

  private static final String SWITCH =
      "exec setpriv --reuid=\"$u\" --regid=\"$g\" --init-groups -- ";

  private UserCommand() {}

  /**
   * Returns shell code that execs the command {@code $c} as user {@code $u}, with the additional
   * arguments {@code "$@"}.
   */
  static String shellCode(String user) {
    return isDaemonUser(user)
        ? COMMAND + ProcessLauncher.SETUP_DONE + "exec \"$@\""
        : COMMAND
            + "g=$(id -g \"$u\"); "
            + ProcessLauncher.SETUP_DONE
            // As for a program that cannot be executed, so that a monitor restarts nothing.
            + "[ -n \"$g\" ] || exit 126; "
            + SWITCH
            + "\"$@\"";
  }

  /**
   * As {@link #shellCode}, but the setup ends only after the switch to the user, so that an unknown
   * account is no exit of the command. The command's error output is discarded.
   */
  static String shellCodeWithSwitchInSetup(String user) {
    String last =
        "/bin/sh -c 'exec 2>/dev/null; " + ProcessLauncher.SETUP_DONE + "exec \"$@\"' sh ";
    return COMMAND
        + (isDaemonUser(user) ? "exec " : "g=$(id -g \"$u\") || exit; " + SWITCH)
        + last
        + "\"$@\"";
  }

  /** The daemon's own user needs no user switch, which would require root. */
  static boolean isDaemonUser(String user) {
    return user.equals(System.getProperty("user.name"));
  }
}

package heartbeat4j.host.process;

/** A command of ha.cf, with its arguments and the user who runs it. */
final class UserCommand {
    private static final String COMMAND = "set -- /bin/sh -c \"exec $c \\\"\\$@\\\"\" sh \"$@\"; ";

    private UserCommand() {}

    /**
     * For a shell: becomes the command {@code $c} as user {@code $u}, with the further arguments
     * {@code "$@"}.
     */
    static String shell(String user) {
        return isOurs(user)
                ? COMMAND + "exec \"$@\""
                : COMMAND
                        + "g=$(id -g \"$u\") || exit 1; "
                        + "exec setpriv --reuid=\"$u\" --regid=\"$g\" --init-groups -- \"$@\"";
    }

    /** The daemon's own user needs no change, which only root could make. */
    static boolean isOurs(String user) {
        return user.equals(System.getProperty("user.name"));
    }
}

package heartbeat4j.cli.common;

/** The exit codes of all commands; scripts and init systems act on them. */
public enum ExitCode {
    OK(0, "success"),
    FAILURE(1, "not running, dead, refused or not set; the reason is on standard error"),
    USAGE(2, "invalid arguments"),
    NEVER_STARTED(3, "heartbeat -s: not running, and there is no pid file"),
    NOT_PERMITTED(4, "heartbeat: permission to read the configuration was denied"),
    NOT_CONFIGURED(6, "heartbeat: invalid configuration, or -R without a running daemon"),
    DEGRADED(6, "ha status: running, but a node, link or group needs attention"),
    BAD_ARGUMENT(11, "cl_status: unknown subcommand, option or node, or missing parameter"),
    HUNG(12, "the daemon did not respond within 5 s"),
    OTHER(13, "cl_status: unknown link, or invalid response"),
    ELSEWHERE(69, "heartbeat under systemd: a daemon started outside systemd is already running"),
    START_WANTED(100, "from heartbeat -r to its launcher: no daemon is running, so start one");

    private final int number;
    private final String description;

    ExitCode(int number, String description) {
        this.number = number;
        this.description = description;
    }

    public int number() {
        return number;
    }

    String description() {
        return description;
    }
}

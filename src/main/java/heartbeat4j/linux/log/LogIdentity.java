package heartbeat4j.linux.log;

/**
 * The host, program and process that every log line names.
 *
 * @param host this machine's name, as {@code uname -n} prints it
 * @param program {@code heartbeat} for the daemon
 */
public record LogIdentity(String host, String program, long pid) {}

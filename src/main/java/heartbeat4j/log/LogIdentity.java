package heartbeat4j.log;

/**
 * Who writes, as every log line shows it.
 *
 * @param host this machine's name, as {@code uname -n} prints it
 * @param program {@code heartbeat} for the daemon
 */
public record LogIdentity(String host, String program, long pid) {}

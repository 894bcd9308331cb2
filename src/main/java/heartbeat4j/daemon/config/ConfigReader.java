package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads ha.cf, authkeys and haresources from one directory and validates them against this host.
 */
public final class ConfigReader {
    private ConfigReader() {}

    /**
     * Reads and judges.
     *
     * @param node judge as if on the node of this name; this machine's own name when absent
     */
    public static ConfigResult read(Path folder, Optional<String> node) {
        return check(folder, new LocalHostFacts(folder, node));
    }

    /** As {@link #read}, and runs agents for their metadata, which is too slow for a daemon. */
    public static ConfigResult readWithAgents(Path folder, Optional<String> node) {
        return check(folder, new LocalHostFacts(folder, node, true));
    }

    private static ConfigResult check(Path folder, LocalHostFacts host) {
        ConfigFiles files =
                new ConfigFiles(
                        text(folder.resolve(ConfigFiles.HA_CF)),
                        text(folder.resolve(ConfigFiles.AUTHKEYS)),
                        text(folder.resolve(ConfigFiles.HARESOURCES)));
        return files.check(host);
    }

    /** One byte more than allowed at most, so that a file that is too large is noticed. */
    private static Optional<String> text(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            return Optional.of(ConfigFiles.text(in.readNBytes(ConfigFiles.BYTES_MAX + 1)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}

package heartbeat4j.daemon;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.host.DurableFile;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out in advance whether this host lacks something that a daemon needs in order to start. */
public final class StartRequirements {
    /** More than a start writes, because the history may take some of the space first. */
    private static final int PROBE_BYTES = 32 * 1024;

    private StartRequirements() {}

    /** As below, for the configuration on the disk; empty if that has errors. */
    public static Optional<String> unwritable(RuntimePaths paths) {
        return ConfigReader.read(paths.configuration(), Optional.empty())
                        instanceof ConfigResult.Accepted accepted
                ? unwritable(paths, accepted.configuration())
                : Optional.empty();
    }

    /**
     * Why the daemon could not write its files, with the remedy. Directories that do not exist yet,
     * or that only the calling user may not write, cannot be tested and are skipped.
     */
    public static Optional<String> unwritable(RuntimePaths paths, Configuration configuration) {
        boolean storesGeneration =
                configuration.daemon().generationFrom() != Configuration.Source.TIME;
        Optional<String> state =
                storesGeneration
                        ? probe(paths.state()).or(() -> unusableFile(paths))
                        : Optional.empty();
        return state.or(() -> probe(paths.controlSocket().toAbsolutePath().getParent()))
                .or(() -> probe(paths.pidFile().toAbsolutePath().getParent()));
    }

    private static synchronized Optional<String> probe(Path directory) {
        if (!Files.isDirectory(directory)) {
            return Files.exists(directory)
                    ? Optional.of(directory + " is not a directory; remove it")
                    : Optional.empty();
        }
        Path file = directory.resolve("heartbeat-write-test." + ProcessHandle.current().pid());
        try {
            DurableFile.replace(file, new byte[PROBE_BYTES]);
            Files.delete(file);
            return Optional.empty();
        } catch (AccessDeniedException _) {
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(DurableFile.explain(file, e));
        }
    }

    private static Optional<String> unusableFile(RuntimePaths paths) {
        Path generation = paths.state().resolve("hb_generation");
        // If the directory is writable, only the immutable attribute or a mount protects the file.
        if (Files.isWritable(paths.state())
                && Files.exists(generation)
                && !Files.isWritable(generation)) {
            return Optional.of("cannot replace " + generation + "; check it with lsattr");
        }
        return Stream.of(generation, paths.state().resolve("hb_uuid"), paths.fifo())
                .filter(file -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
                .findFirst()
                .map(file -> file + " is a directory; remove it");
    }

    /** Why a UDP port that only the next configuration uses could not be opened. */
    static Optional<String> unavailablePort(Configuration current, Configuration next) {
        List<Integer> open = ports(current);
        for (int port : ports(next)) {
            if (open.contains(port)) {
                continue;
            }
            try (DatagramChannel channel = DatagramChannel.open()) {
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                channel.bind(new InetSocketAddress(port));
            } catch (IOException e) {
                return Optional.of(
                        "cannot open UDP port %d: %s; free it, or choose another one in ha.cf"
                                .formatted(port, e.getMessage()));
            }
        }
        return Optional.empty();
    }

    private static List<Integer> ports(Configuration configuration) {
        return configuration.media().stream().flatMap(it -> port(it).stream()).toList();
    }

    private static Optional<Integer> port(MediumConfig medium) {
        return switch (medium) {
            case MediumConfig.Bcast it -> Optional.of(it.port());
            case MediumConfig.Ucast it -> Optional.of(it.port());
            case MediumConfig.Mcast it -> Optional.of(it.port());
            case MediumConfig.Ucast6 it -> Optional.of(it.port());
            case MediumConfig.Mcast6 it -> Optional.of(it.port());
            case MediumConfig.Serial _,
                    MediumConfig.Ping _,
                    MediumConfig.PingGroup _,
                    MediumConfig.Ping6 _ ->
                    Optional.empty();
        };
    }
}

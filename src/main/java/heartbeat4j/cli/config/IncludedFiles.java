package heartbeat4j.cli.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.migrate.syntax.IncludeResolver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Finds the files that a configuration includes, as a shell does. */
final class IncludedFiles implements IncludeResolver {
    private static final String WILD = "*?[{";

    @Override
    public List<Source> matching(String pattern, String from) {
        Path including = Path.of(from).getParent();
        Path all = including == null ? Path.of(pattern) : including.resolve(pattern);
        Path start = all.isAbsolute() ? all.getRoot() : Path.of("");
        int plain = 0;
        while (plain < all.getNameCount() - 1 && !wild(all.getName(plain))) {
            start = start.resolve(all.getName(plain++));
        }
        int depth = all.getNameCount() - plain;
        List<Source> sources = new ArrayList<>();
        try (Stream<Path> walk = Files.walk(start, depth + braces(pattern))) {
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + all);
            for (Path file : walk.filter(matcher::matches).sorted().toList()) {
                if (!Files.isDirectory(file)) {
                    sources.add(source(file));
                }
            }
        } catch (IOException | UncheckedIOException | PatternSyntaxException _) {
            return sources; // The caller reports a pattern without matches.
        }
        return sources;
    }

    private static Source source(Path file) {
        String problem;
        try {
            if (Files.isRegularFile(file) && Files.size(file) <= ConfigFiles.BYTES_MAX) {
                return new Source(file.toString(), ConfigFiles.text(Files.readAllBytes(file)));
            }
            problem = "is not a regular file of at most " + ConfigFiles.BYTES_MAX + " bytes";
        } catch (IOException e) {
            problem = "cannot be read (" + e.getMessage() + ")";
        }
        return new Source(file.toString(), "", Optional.of(problem));
    }

    private static boolean wild(Path name) {
        return name.toString().chars().anyMatch(c -> WILD.indexOf(c) >= 0);
    }

    /** The extra search depth for alternatives in braces, which may contain directories. */
    private static int braces(String pattern) {
        return pattern.contains("{") ? 4 : 0;
    }
}

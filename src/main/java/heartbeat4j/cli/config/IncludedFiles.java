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
    private static final String WILDCARDS = "*?[{";

    @Override
    public List<Source> findMatching(String pattern, String from) {
        Path parentDirectory = Path.of(from).getParent();
        Path fullPattern =
                parentDirectory == null ? Path.of(pattern) : parentDirectory.resolve(pattern);
        Path start = fullPattern.isAbsolute() ? fullPattern.getRoot() : Path.of("");
        int literalNames = 0;
        while (literalNames < fullPattern.getNameCount() - 1
                && !hasWildcard(fullPattern.getName(literalNames))) {
            start = start.resolve(fullPattern.getName(literalNames++));
        }
        int depth = fullPattern.getNameCount() - literalNames;
        List<Source> sources = new ArrayList<>();
        try (Stream<Path> walk = Files.walk(start, depth + extraDepthForBraces(pattern))) {
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + fullPattern);
            for (Path file : walk.filter(matcher::matches).sorted().toList()) {
                if (!Files.isDirectory(file)) {
                    sources.add(readSource(file));
                }
            }
        } catch (IOException | UncheckedIOException | PatternSyntaxException _) {
            return sources; // The caller reports a pattern without matches.
        }
        return sources;
    }

    private static Source readSource(Path file) {
        String problem;
        try {
            if (Files.isRegularFile(file) && Files.size(file) <= ConfigFiles.BYTES_MAX) {
                return new Source(file.toString(), ConfigFiles.decode(Files.readAllBytes(file)));
            }
            problem = "is not a regular file of at most " + ConfigFiles.BYTES_MAX + " bytes";
        } catch (IOException e) {
            problem = "cannot be read (" + e.getMessage() + ")";
        }
        return new Source(file.toString(), "", Optional.of(problem));
    }

    private static boolean hasWildcard(Path name) {
        return name.toString().chars().anyMatch(c -> WILDCARDS.indexOf(c) >= 0);
    }

    /** The extra search depth for alternatives in braces, which may contain directories. */
    private static int extraDepthForBraces(String pattern) {
        return pattern.contains("{") ? 4 : 0;
    }
}

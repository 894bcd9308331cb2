import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Converts a table of symbolic links (first argument) into a tar archive (second argument), because
 * an assembly descriptor cannot declare links.
 */
public final class LinkArchive {
    public static void main(String[] arguments) throws IOException {
        Path table = Path.of(arguments[0]);
        Path output = Path.of(arguments[1]);
        try (var archive = new TarArchiveOutputStream(Files.newOutputStream(output))) {
            for (String line : Files.readAllLines(table)) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    archive.putArchiveEntry(parseLink(line));
                    archive.closeArchiveEntry();
                }
            }
        }
    }

    private static TarArchiveEntry parseLink(String line) {
        String[] fields = line.strip().split("\\s+");
        if (fields.length != 2) {
            throw new IllegalArgumentException("expected a link and its target: " + line);
        }
        TarArchiveEntry link = new TarArchiveEntry(fields[0], TarConstants.LF_SYMLINK);
        link.setLinkName(fields[1]);
        link.setNames("root", "root");
        return link;
    }
}

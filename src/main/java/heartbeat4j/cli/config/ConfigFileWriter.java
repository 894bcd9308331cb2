package heartbeat4j.cli.config;

import heartbeat4j.config.ConfigFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes configuration files into a directory, all or none, without losing existing files. */
final class ConfigFileWriter {
    private static final int KEY_BYTES = 32;
    private static final Pattern KEY = Pattern.compile("(?m)^1 sha256 ([0-9a-f]{64})$");

    private final Path folder;
    private final boolean force;

    ConfigFileWriter(Path folder, boolean force) {
        this.folder = folder;
        this.force = force;
    }

    /** Reuses the key of an earlier import, because other nodes may already have it. */
    String keyOrFresh() {
        Matcher key = KEY.matcher(present(ConfigFiles.AUTHKEYS));
        if (key.find()) {
            return key.group(1);
        }
        byte[] fresh = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(fresh);
        return HexFormat.of().formatHex(fresh);
    }

    private String present(String name) {
        try {
            return ConfigFiles.text(Files.readAllBytes(folder.resolve(name)));
        } catch (IOException _) {
            return "";
        }
    }

    /** Returns the problems; if an existing file conflicts, nothing is written. */
    List<String> write(Map<String, String> files) {
        List<String> problems = new ArrayList<>();
        files.forEach(
                (name, text) -> {
                    boolean other =
                            Files.exists(folder.resolve(name)) && !present(name).equals(text);
                    if (other && !force) {
                        problems.add(
                                folder.resolve(name)
                                        + " already exists with different contents; choose another"
                                        + " directory with -o, or replace it with --force");
                    }
                });
        if (!problems.isEmpty()) {
            return problems;
        }
        try {
            Files.createDirectories(folder);
            for (var file : files.entrySet()) {
                write(file.getKey(), file.getValue());
            }
        } catch (IOException e) {
            problems.add(folder + " cannot be written: " + e);
        }
        return problems;
    }

    /** Sets the mode at creation, so that the key is never readable by others. */
    private void write(String name, String text) throws IOException {
        String plain = text.startsWith("#!") ? "rwxr-xr-x" : "rw-r--r--";
        String mode = name.equals(ConfigFiles.AUTHKEYS) ? "rw-------" : plain;
        var permissions =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
        Path fresh = Files.createTempFile(folder, "." + name, "", permissions);
        try {
            Files.write(fresh, text.getBytes(StandardCharsets.ISO_8859_1));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(mode));
            Files.move(fresh, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}

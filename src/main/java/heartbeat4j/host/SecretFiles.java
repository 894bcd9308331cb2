package heartbeat4j.host;

import heartbeat4j.core.JobId;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Passes the parameters of a fencing device in a file, since command lines are public. */
record SecretFiles(Path folder) {
    /** The file is readable by its owner alone from its first byte. */
    Path write(JobId job, String text) throws IOException {
        Path file = of(job);
        Files.deleteIfExists(file);
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text, StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);
        return file;
    }

    void delete(JobId job) {
        try {
            Files.deleteIfExists(of(job));
        } catch (IOException _) {
            // It stays readable by its owner alone, and a later job replaces it.
        }
    }

    private Path of(JobId job) {
        return folder.resolve("parameters." + job.number());
    }
}

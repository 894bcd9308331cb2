package heartbeat4j.tools.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Keeps the {@link AppliedFiles} in one file, which only root can read. */
record AppliedFilesStore(Path file) {
  /** Empty also if the file is damaged; the next change then replaces it. */
  Optional<AppliedFiles> read() {
    try {
      return Optional.ofNullable(new Gson().fromJson(Files.readString(file), AppliedFiles.class))
          .filter(it -> it.change() != null && it.files() != null)
          .filter(it -> it.previous() != null);
    } catch (IOException | JsonParseException _) {
      return Optional.empty();
    }
  }

  void write(AppliedFiles applied) {
    String bytes = new String(new Gson().toJson(applied).getBytes(UTF_8), ISO_8859_1);
    new FileStore(file.getParent())
        .replace(Map.of(file.toString(), NodeFile.of(bytes, "rw-------")));
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw FileStore.failure("delete", file, e);
    }
  }
}

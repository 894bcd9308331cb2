package heartbeat4j.daemon.control;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/** Describes an I/O error for operators. */
public final class IoErrorText {
  private IoErrorText() {}

  public static String of(Exception e) {
    return switch (e) {
      case AccessDeniedException denied -> "permission denied on " + denied.getFile();
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case FileAlreadyExistsException exists -> exists.getFile() + " already exists";
      case IOException io when io.getMessage() != null -> firstLine(io.getMessage());
      default -> firstLine(e.toString());
    };
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("no reason given");
  }
}

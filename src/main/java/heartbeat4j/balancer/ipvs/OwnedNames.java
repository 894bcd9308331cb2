package heartbeat4j.balancer.ipvs;

import heartbeat4j.linux.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records which kernel objects this daemon or an earlier one has created, because IPVS objects
 * carry no owner. The file is in the run directory and disappears with the kernel's state.
 */
final class OwnedNames {
  private final Path file;
  private Set<String> names = Set.of();
  private boolean loaded;

  OwnedNames(Path file) {
    this.file = file;
  }

  Set<String> all() throws IOException {
    if (!loaded) {
      try {
        names = Collections.unmodifiableSet(new TreeSet<>(Files.readAllLines(file)));
      } catch (NoSuchFileException _) {
        names = Set.of();
      }
      loaded = true;
    }
    return names;
  }

  /** Call this before creating the objects, so that a crash leaves none unrecorded. */
  void add(Collection<String> more) throws IOException {
    if (!all().containsAll(more)) {
      Set<String> union = new TreeSet<>(names);
      union.addAll(more);
      replaceAndSave(union);
    }
  }

  /** Call this after deleting the other objects. */
  void retain(Set<String> remaining) throws IOException {
    if (!remaining.containsAll(all())) {
      Set<String> common = new TreeSet<>(names);
      common.retainAll(remaining);
      replaceAndSave(common);
    }
  }

  private void replaceAndSave(Set<String> next) throws IOException {
    if (next.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      DurableFile.replaceLines(file, next);
    }
    names = Collections.unmodifiableSet(next);
  }
}

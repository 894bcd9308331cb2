package heartbeat4j.linux.link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Passively captures all media of ha.cf, alongside the process that has bound their ports. */
public final class TapSet implements AutoCloseable {
  private final List<Tap> taps;

  /** Creates the taps without opening them. */
  public TapSet(
      List<Medium> media,
      Devices devices,
      TapSocket.Opener opener,
      TapListener listener,
      LongSupplier clock) {
    Map<List<Object>, List<Medium>> grouped = new LinkedHashMap<>();
    for (Medium medium : new LinkedHashSet<>(media)) {
      List<Object> key = List.of(medium.interfaceName(), medium.port(), medium.family());
      grouped.computeIfAbsent(key, _ -> new ArrayList<>()).add(medium);
    }
    taps =
        grouped.values().stream().map(m -> new Tap(m, devices, opener, listener, clock)).toList();
  }

  /** Opens each tap and keeps retrying; returns the failures of the first attempt. */
  public List<IOException> start() {
    return taps.stream().flatMap(tap -> tap.start().stream()).toList();
  }

  @Override
  public void close() {
    for (Tap tap : taps) {
      try {
        tap.close();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

package heartbeat4j.linux.log;

import java.util.Optional;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The SLF4J provider: sends the log events of the daemon and its libraries to a {@link Journal}.
 * Until one is installed, as in the command-line tools, events are discarded.
 */
public final class JournalProvider implements SLF4JServiceProvider {
  private static volatile Optional<Journal> installed = Optional.empty();

  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter mdc = new NOPMDCAdapter();

  /** Sends the events of all loggers, including existing ones, to this journal from now on. */
  public static void install(Journal journal) {
    installed = Optional.of(journal);
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> new JournalLogger(name, () -> installed);
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return mdc;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0.99";
  }

  @Override
  public void initialize() {}
}

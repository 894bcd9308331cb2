package heartbeat4j.config.model;

import heartbeat4j.protocol.model.policy.Monitor;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The URL or command with which a monitor tests a running service. Either can hold secrets. */
public sealed interface ApplicationCheck {
  Monitor.Method method();

  /** As in ha.cf, without the login, the query or the arguments. */
  String abbreviated();

  /** The parts that may hold a password or a token. */
  List<String> privateParts();

  /** Passes if a GET request is answered with a status from 200 to 399. */
  record Url(URI uri) implements ApplicationCheck {
    @Override
    public Monitor.Method method() {
      return Monitor.Method.URL;
    }

    private String hostAndPort() {
      return uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
    }

    /** Whether a "/" or "?" in a password may have turned the login into host and port. */
    public boolean mayHaveSplitPassword() {
      return (uri.getRawUserInfo() != null || uri.getRawAuthority().contains(":"))
          && (uri.getRawPath() + uri.getRawQuery()).contains("@");
    }

    @Override
    public String abbreviated() {
      if (mayHaveSplitPassword()) {
        return "url=" + uri.getScheme() + "://...";
      }
      return "url=%s://%s%s%s"
          .formatted(
              uri.getScheme(),
              hostAndPort(),
              uri.getRawPath(),
              uri.getRawQuery() == null ? "" : "?...");
    }

    @Override
    public List<String> privateParts() {
      return Stream.of(uri.getRawUserInfo(), uri.getRawPath(), uri.getRawQuery())
          .filter(Objects::nonNull)
          .toList();
    }
  }

  /**
   * Passes if the command exits with 0.
   *
   * @param line path and arguments, for {@code sh -c "exec ..."}
   * @param program the path alone
   */
  record Command(String line, String program, List<String> arguments, String user)
      implements ApplicationCheck {
    public Command {
      arguments = List.copyOf(arguments);
    }

    @Override
    public Monitor.Method method() {
      return Monitor.Method.COMMAND;
    }

    @Override
    public String abbreviated() {
      return "command=\"%s%s\"".formatted(program, arguments.isEmpty() ? "" : " ...");
    }

    @Override
    public List<String> privateParts() {
      return arguments.stream().filter(it -> !it.matches("/\\S*")).toList();
    }
  }
}

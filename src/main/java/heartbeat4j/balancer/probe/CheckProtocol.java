package heartbeat4j.balancer.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Scheme;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.StatusCodes;
import heartbeat4j.balancer.model.TlsTrust;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The messages on the pipes between the daemon and its health check process. The process first
 * sends {@link #GREETING}. Then each message is an id followed by a check or by its answer.
 */
final class CheckProtocol {
  /** Change it with the format: after an upgrade an old daemon may start a new process. */
  static final int GREETING = 0x48424302;

  /**
   * The ID of a keepalive message, which has no result and shows that the process still enforces
   * its timeouts.
   */
  static final long ALIVE = 0;

  /** A longer string is a protocol error; it is more than a configuration file holds. */
  private static final int STRING_BYTES_MAX = 32 << 20;

  private CheckProtocol() {}

  static void write(DataOutputStream out, CheckResult result) throws IOException {
    out.writeBoolean(result.healthy());
    out.writeUTF(result.text());
    out.writeLong(result.duration().toNanos());
    out.writeUTF(result.failure().cause().name());
    out.writeInt(result.failure().code());
  }

  static CheckResult readResult(DataInputStream in) throws IOException {
    return new CheckResult(
        in.readBoolean(),
        in.readUTF(),
        Duration.ofNanos(in.readLong()),
        OptionalInt.empty(),
        readFailure(in));
  }

  /** The process of a newer release may know more causes. */
  private static CheckFailure readFailure(DataInputStream in) throws IOException {
    String name = in.readUTF();
    int code = in.readInt();
    return Stream.of(Cause.values())
        .filter(it -> it.name().equals(name))
        .map(it -> new CheckFailure(it, code))
        .findFirst()
        .orElse(CheckFailure.UNSPECIFIED);
  }

  static void write(DataOutputStream out, ServerCheck check) throws IOException {
    switch (check) {
      case ServerCheck.Ping ping -> {
        writeHeader(out, 'i', new Endpoint(ping.host(), 0), ping.timeout());
        out.writeInt(ping.attempts());
      }
      case ServerCheck.Connect it -> writeHeader(out, 'c', it.server(), it.timeout());
      case ServerCheck.Agent it -> writeHeader(out, 'a', it.server(), it.timeout());
      case ServerCheck.Http it -> {
        writeHeader(out, it.digest().isPresent() ? 'd' : 'p', it.server(), it.timeout());
        writeStrings(out, it.scheme().name(), it.method(), it.request(), it.host());
        writeStrings(out, it.receive().orElse(""));
        if (it.digest().isPresent()) {
          writeStrings(out, it.digest().get());
        }
        writeStrings(out, it.healthyCodes().toString());
        writeStrings(out, it.trust().name(), it.trust().caFile().orElse(""));
      }
      case ServerCheck.Url it -> {
        writeHeader(out, 'u', new Endpoint(InetAddress.getLoopbackAddress(), 0), it.timeout());
        writeStrings(out, it.url());
      }
      case ServerCheck.Exchange it -> {
        writeHeader(out, 't', it.server(), it.timeout());
        writeStrings(out, it.kind().name());
        out.writeBoolean(it.udp());
        writeStrings(out, it.request(), it.receive().orElse(""));
        Credentials credentials = it.credentials();
        writeStrings(
            out,
            credentials.login(),
            credentials.password(),
            credentials.database(),
            credentials.secret());
        writeStrings(out, it.trust().name(), it.trust().caFile().orElse(""));
      }
      case ServerCheck.Fixed _, ServerCheck.Program _, ServerCheck.Alternating _ ->
          throw new IllegalArgumentException(check + " is not a network check");
    }
  }

  private static void writeHeader(
      DataOutputStream out, char kind, Endpoint server, Duration timeout) throws IOException {
    out.writeChar(kind);
    // Not as text, which would turn an IPv4-mapped address into an IPv4 address.
    byte[] address = server.address().getAddress();
    out.writeByte(address.length);
    out.write(address);
    out.writeInt(server.address() instanceof Inet6Address v6 ? v6.getScopeId() : 0);
    out.writeInt(server.port());
    out.writeLong(timeout.toMillis());
  }

  private static void writeStrings(DataOutputStream out, String... strings) throws IOException {
    for (String string : strings) {
      byte[] bytes = string.getBytes(UTF_8);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
  }

  static ServerCheck readCheck(DataInputStream in) throws IOException {
    char kind = in.readChar();
    Endpoint server = new Endpoint(readAddress(in), in.readInt());
    Duration timeout = Duration.ofMillis(in.readLong());
    return switch (kind) {
      case 'i' -> new ServerCheck.Ping(server.address(), in.readInt(), timeout);
      case 'c' -> new ServerCheck.Connect(server, timeout);
      case 'a' -> new ServerCheck.Agent(server, timeout);
      case 'p', 'd' ->
          new ServerCheck.Http(
              server,
              Scheme.valueOf(readString(in)),
              readString(in),
              readString(in),
              readString(in),
              readOptionalString(in),
              kind == 'd' ? readOptionalString(in) : Optional.empty(),
              StatusCodes.parse(readString(in)).orElseThrow(),
              new TlsTrust(readString(in), readOptionalString(in)),
              timeout);
      case 'u' -> new ServerCheck.Url(readString(in), timeout);
      case 't' ->
          new ServerCheck.Exchange(
              server,
              ServiceKind.valueOf(readString(in)),
              in.readBoolean(),
              readString(in),
              readOptionalString(in),
              new Credentials(readString(in), readString(in), readString(in), readString(in)),
              new TlsTrust(readString(in), readOptionalString(in)),
              timeout);
      default -> throw new StreamCorruptedException("unknown kind of check " + (int) kind);
    };
  }

  private static InetAddress readAddress(DataInputStream in) throws IOException {
    byte[] bytes = in.readNBytes(in.readUnsignedByte());
    int scope = in.readInt();
    return bytes.length == 4
        ? InetAddress.getByAddress(bytes)
        : Inet6Address.getByAddress(null, bytes, scope == 0 ? -1 : scope);
  }

  private static Optional<String> readOptionalString(DataInputStream in) throws IOException {
    return Optional.of(readString(in)).filter(text -> !text.isEmpty());
  }

  private static String readString(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > STRING_BYTES_MAX) {
      throw new StreamCorruptedException("string of " + length + " bytes");
    }
    return new String(in.readNBytes(length), UTF_8);
  }
}

package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ReceivePattern;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The DNS health check: queries a name or an address. */
final class DnsProbe {
  /** A query over UDP is repeated after this time, because it or its response may be lost. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  private DnsProbe() {}

  static ProbeOutcome run(Exchange check) throws IOException {
    long deadlineNanos = System.nanoTime() + check.timeout().toNanos();
    List<String> seen = new ArrayList<>();
    for (Record question : parseQuestions(check.request())) {
      Message answer = query(check, question, deadlineNanos);
      if (answer.getRcode() != Rcode.NOERROR) {
        return ProbeOutcome.failure("answer " + Rcode.string(answer.getRcode()));
      }
      if (check.kind() == ServiceKind.DNS_NOERROR) {
        return ProbeOutcome.success("answer NOERROR");
      }
      List<String> records =
          answer.getSection(Section.ANSWER).stream().map(DnsProbe::formatRecordData).toList();
      if (records.stream().anyMatch(text -> matchesReceivePattern(check, text))) {
        return ProbeOutcome.success("answer " + String.join(", ", records));
      }
      seen.addAll(records);
    }
    return ProbeOutcome.failure(
        seen.isEmpty() ? Cause.OTHER : Cause.MISMATCH,
        seen.isEmpty()
            ? "the answer has no records"
            : "answer %s does not match \"%s\""
                .formatted(String.join(", ", seen), check.receive().orElse("")));
  }

  private static boolean matchesReceivePattern(Exchange check, String text) {
    return check.receive().map(r -> ReceivePattern.containsMatch(r, text)).orElse(true);
  }

  /** Parses {@code NAME [TYPE]}. The default is A and AAAA for a name, PTR for an address. */
  private static List<Record> parseQuestions(String request) throws IOException {
    String[] words = request.strip().split("\\s+");
    if (words[0].matches("[0-9.]+\\.[0-9]+|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*")) {
      Name name = ReverseMap.fromAddress(InetAddress.ofLiteral(words[0]));
      return List.of(Record.newRecord(name, Type.PTR, DClass.IN));
    }
    Name name = words[0].isEmpty() ? Name.root : Name.fromString(words[0], Name.root);
    List<Integer> types =
        words.length > 1
            ? List.of(Type.value(words[1]))
            : name.equals(Name.root) ? List.of(Type.SOA) : List.of(Type.A, Type.AAAA);
    return types.stream().map(type -> Record.newRecord(name, type, DClass.IN)).toList();
  }

  private static Message query(Exchange check, Record question, long deadlineNanos)
      throws IOException {
    Endpoint server = check.server();
    SimpleResolver resolver =
        new SimpleResolver(new InetSocketAddress(server.address(), server.port()));
    resolver.setTCP(!check.udp());
    if (check.kind() == ServiceKind.DNS_NOERROR) {
      // Only the response code counts, so the server need support neither TCP nor EDNS.
      resolver.setIgnoreTruncation(true);
      resolver.setEDNS((OPTRecord) null);
    }
    while (true) {
      Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
      if (!left.isPositive()) {
        throw new SocketTimeoutException("no answer");
      }
      boolean retries = check.udp() && left.compareTo(RETRY_INTERVAL) > 0;
      resolver.setTimeout(retries ? RETRY_INTERVAL : left);
      try {
        return resolver.send(Message.newQuery(question));
      } catch (IOException e) {
        // Retry after a timeout, until the deadline.
        if (!(e instanceof SocketTimeoutException || e.getCause() instanceof TimeoutException)) {
          throw e;
        }
      }
    }
  }

  /** The record's data in its usual text form. */
  private static String formatRecordData(Record record) {
    return switch (record) {
      case ARecord a -> Endpoint.formatAddress(a.getAddress());
      case AAAARecord a -> Endpoint.formatAddress(a.getAddress()).replaceAll("[\\[\\]]", "");
      default -> record.rdataToString().replaceFirst("(?<=.)\\.$", "");
    };
  }
}

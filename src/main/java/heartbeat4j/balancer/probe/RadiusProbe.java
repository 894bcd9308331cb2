package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.protocol.model.Durations;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.aaa4j.radius.client.IntervalRetransmissionStrategy;
import org.aaa4j.radius.client.RadiusClient;
import org.aaa4j.radius.client.RadiusClientException;
import org.aaa4j.radius.client.clients.UdpRadiusClient;
import org.aaa4j.radius.core.attribute.StringData;
import org.aaa4j.radius.core.attribute.TextData;
import org.aaa4j.radius.core.attribute.attributes.MessageAuthenticator;
import org.aaa4j.radius.core.attribute.attributes.NasIdentifier;
import org.aaa4j.radius.core.attribute.attributes.UserName;
import org.aaa4j.radius.core.attribute.attributes.UserPassword;
import org.aaa4j.radius.core.packet.Packet;
import org.aaa4j.radius.core.packet.packets.AccessAccept;
import org.aaa4j.radius.core.packet.packets.AccessReject;
import org.aaa4j.radius.core.packet.packets.AccessRequest;

/** The RADIUS health check: authenticates a user and password. */
final class RadiusProbe {
  /** The number of transmissions of the request, because a UDP packet may be lost. */
  private static final int TRIES = 3;

  private RadiusProbe() {}

  static ProbeOutcome run(Exchange check) throws RadiusClientException {
    Credentials credentials = check.credentials();
    try (RadiusClient client =
        UdpRadiusClient.newBuilder()
            .address(new InetSocketAddress(check.server().address(), check.server().port()))
            .secret(utf8Bytes(credentials.secret()))
            .retransmissionStrategy(
                new IntervalRetransmissionStrategy(TRIES, Durations.divide(check.timeout(), TRIES)))
            .build()) {
      Packet answer =
          client.send(
              new AccessRequest(
                  List.of(
                      new MessageAuthenticator(),
                      new UserName(new TextData(credentials.login())),
                      new UserPassword(new StringData(utf8Bytes(credentials.password()))),
                      new NasIdentifier(new TextData("heartbeat4j")))));
      return switch (answer) {
        case AccessAccept _ -> ProbeOutcome.success("Access-Accept for " + credentials.login());
        case AccessReject _ ->
            ProbeOutcome.failure(Cause.LOGIN, "Access-Reject for " + credentials.login());
        default -> ProbeOutcome.failure("answer " + answer.getClass().getSimpleName());
      };
    }
  }

  private static byte[] utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

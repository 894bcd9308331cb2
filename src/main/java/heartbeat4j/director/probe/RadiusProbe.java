package heartbeat4j.director.probe;

import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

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

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The RADIUS health check: authenticates a user and password. */
final class RadiusProbe {
    /** A packet may be lost. */
    private static final int TRIES = 3;

    private RadiusProbe() {}

    static Found look(Talk talk) throws RadiusClientException {
        Account account = talk.account();
        try (RadiusClient client =
                UdpRadiusClient.newBuilder()
                        .address(
                                new InetSocketAddress(
                                        talk.server().address(), talk.server().port()))
                        .secret(bytes(account.secret()))
                        .retransmissionStrategy(
                                new IntervalRetransmissionStrategy(
                                        TRIES, talk.timeout().dividedBy(TRIES)))
                        .build()) {
            Packet answer =
                    client.send(
                            new AccessRequest(
                                    List.of(
                                            new MessageAuthenticator(),
                                            new UserName(new TextData(account.login())),
                                            new UserPassword(
                                                    new StringData(bytes(account.password()))),
                                            new NasIdentifier(new TextData("heartbeat4j")))));
            return switch (answer) {
                case AccessAccept _ -> Found.good("Access-Accept for " + account.login());
                case AccessReject _ -> Found.bad("Access-Reject for " + account.login());
                default -> Found.bad("answer " + answer.getClass().getSimpleName());
            };
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

package heartbeat4j.daemon;

import heartbeat4j.control.Asked;
import heartbeat4j.control.Call;
import heartbeat4j.control.ControlAnswer;
import heartbeat4j.control.ControlHandler;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.StatusJson;
import heartbeat4j.control.Version;
import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.Event;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.NodeName;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Carries operators' requests to the event loop and its answers back. */
final class ControlDesk implements ControlHandler {
    private final Site site;
    private final Parts parts;
    private final RealEffects effects;
    private final Rereading rereading;

    ControlDesk(Site site, Parts parts, RealEffects effects, Reload reload) {
        this.site = site;
        this.parts = parts;
        this.effects = effects;
        this.rereading = new Rereading(site, reload);
    }

    @Override
    public void handle(ControlRequest request, Consumer<ControlAnswer> reply) {
        switch (request) {
            case ControlRequest.Status _ ->
                    site.loop().post(engine -> reply.accept(status(engine)));
            case ControlRequest.Standby standby ->
                    order(new Event.Order.Standby(standby.scope().holdings()), reply);
            case ControlRequest.Takeover takeover ->
                    order(new Event.Order.Takeover(takeover.scope().word()), reply);
            case ControlRequest.Stop _ ->
                    site.loop()
                            .post(
                                    engine -> {
                                        parts.stop(engine, "an operator asked");
                                        reply.accept(ControlAnswer.Ok.of("stopping"));
                                    });
            case ControlRequest.Restart(int seconds) -> restart(seconds, reply);
            case ControlRequest.Reload _ -> rereading.ask(reply);
            case ControlRequest.ConfirmFence(String node) ->
                    order(new Event.Order.ConfirmFence(NodeName.of(node)), reply);
            case ControlRequest.Fence(String node, boolean dryRun) ->
                    fence(NodeName.of(node), dryRun, reply);
            case ControlRequest.Move(String group, String node, long seconds, String reason) ->
                    order(
                            new Event.Order.Move(
                                    new GroupName(group),
                                    NodeName.of(node),
                                    Duration.ofSeconds(seconds),
                                    reason),
                            reply);
            case ControlRequest.Clear(String group) ->
                    order(new Event.Order.Clear(new GroupName(group)), reply);
            case ControlRequest.Administer command -> order(administer(command), reply);
            case ControlRequest.Balancer _ -> parts.director().view(reply);
            case ControlRequest.Weigh order -> parts.director().weigh(order, reply);
            case ControlRequest.Parameter(String name) ->
                    site.loop().post(_ -> reply.accept(parameter(name)));
            case ControlRequest.Debug(int step) -> reply.accept(debug(step));
            case ControlRequest.Version _ -> reply.accept(ControlAnswer.Ok.of(Version.text()));
            case ControlRequest.Ping _ ->
                    site.loop().post(_ -> reply.accept(ControlAnswer.Ok.of("pong")));
        }
    }

    @Override
    public Optional<List<String>> run(Call call, SocketChannel client, Asked asked)
            throws IOException {
        Caller caller = new Caller(ClientDoor.credentials(client), asked, effects.clients());
        return site.options().commands().run(call, caller);
    }

    private Event.Order administer(ControlRequest.Administer command) {
        return new Event.Order.Administer(
                AdminSetting.Kind.parse(command.kind()).orElseThrow(),
                command.target(),
                command.on(),
                Optional.of(Duration.ofSeconds(command.seconds())).filter(Duration::isPositive),
                command.user(),
                effects.wallSeconds());
    }

    private void fence(NodeName node, boolean dryRun, Consumer<ControlAnswer> reply) {
        if (dryRun) {
            site.loop()
                    .post(
                            engine ->
                                    parts.helpers()
                                            .fencer()
                                            .rehearse(
                                                    node,
                                                    engine.fenceAdvice(site.now(), node),
                                                    reply));
        } else {
            order(new Event.Order.Fence(node), reply);
        }
    }

    private void order(Event.Order order, Consumer<ControlAnswer> reply) {
        site.loop().post(engine -> engine.operatorAsked(site.now(), effects.asks(reply), order));
    }

    private void restart(int seconds, Consumer<ControlAnswer> reply) {
        Optional<String> obstacle = Successor.obstacle(site);
        if (obstacle.isPresent()) {
            reply.accept(new ControlAnswer.Refused(obstacle.get()));
        } else {
            site.loop().post(e -> e.restartAsked(site.now(), effects.asks(reply), seconds));
        }
    }

    private ControlAnswer status(Engine engine) {
        return ControlAnswer.Ok.of(StatusJson.write(parts.status(engine)));
    }

    private ControlAnswer parameter(String name) {
        return site.parameter(name)
                .<ControlAnswer>map(ControlAnswer.Ok::of)
                .orElseGet(() -> new ControlAnswer.Refused("parameter " + name + " is not set"));
    }

    private ControlAnswer debug(int step) {
        int level = site.journal().debugLevel(site.journal().debugLevel() + step);
        return ControlAnswer.Ok.of("debug now set to " + level);
    }
}

package heartbeat4j.monitoring;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.PublicNames;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.step.OwnershipReason;
import heartbeat4j.history.Failover;
import heartbeat4j.history.HistoryEvent;
import heartbeat4j.history.TimedEvent;

import java.util.List;

/** Draws this node's recent failovers on the status page, without arguments and script output. */
final class FailoverTimelines {
    static final int FAILOVERS_MAX = 5;

    /** Of a longer timeline, the steps before the last are left out. */
    static final int STEPS_MAX = 20;

    private final Html html;
    private final PublicStatus status;

    FailoverTimelines(Html html, PublicStatus status) {
        this.html = html;
        this.status = status;
    }

    /** Takes them oldest first and shows them newest first. */
    void add(List<Failover> all) {
        List<Failover> failovers = all.reversed().stream().filter(it -> !plainStart(it)).toList();
        html.add("<section id=failovers><h2>Recent failovers to {}</h2>", status.self());
        if (failovers.isEmpty()) {
            html.add("<p class=note>None. <code>ha history</code> covers all nodes.</p>");
        }
        failovers.stream().limit(FAILOVERS_MAX).forEach(this::timeline);
        html.omitted(failovers.size(), FAILOVERS_MAX, "ha history");
        html.add("</section>");
    }

    private static boolean plainStart(Failover failover) {
        return failover.from().isEmpty()
                && failover.reason().equals(OwnershipReason.UNOWNED.code())
                && failover.result() != Failover.Result.FAILED;
    }

    private void timeline(Failover failover) {
        String group = status.publicName().apply(failover.group());
        html.add(
                "<h3>{}{} ",
                group,
                failover.from().isEmpty() ? "" : " from " + ConfigText.visible(failover.from()));
        html.state(failover.result().code());
        html.add(
                "</h3><p class=note>{} &middot; {} &middot; <span class=time>total {}</span>",
                PageTimes.date(failover.startMillis()),
                failover.reason().replace('_', ' '),
                PageTimes.seconds(failover.durationMillis()));
        failover.stages()
                .forEach(
                        (stage, millis) ->
                                html.add(
                                        " &middot; <span class=time>{} {}</span>",
                                        stage.code(),
                                        PageTimes.seconds(millis)));
        html.add("</p><ol>");
        List<TimedEvent> steps = failover.steps();
        for (int i = 0; i < steps.size(); i++) {
            if (i < STEPS_MAX - 1 || i == steps.size() - 1) {
                step(failover, group, steps.get(Math.max(0, i - 1)), steps.get(i));
            }
        }
        html.add("</ol>");
        html.omitted(steps.size(), STEPS_MAX, "ha history");
    }

    /** The bar spans the time since the previous step. */
    private void step(Failover failover, String group, TimedEvent previous, TimedEvent step) {
        long offset = step.millis() - failover.startMillis();
        long total = Math.max(1, failover.durationMillis());
        long begin = (previous.millis() - failover.startMillis()) * 1000 / total;
        long end = offset * 1000 / total;
        html.add(
                """
                <li><span class=time>+{}</span> <span>{}</span><svg aria-hidden=true>\
                <rect x='{}%' width='{}%' y='3' height='8'/><circle cx='{}%' cy='7' r='4'/></svg>
                """,
                PageTimes.seconds(offset),
                describe(step, group),
                begin / 10.0,
                Math.max(0, end - begin) / 10.0,
                end / 10.0);
    }

    private static String describe(TimedEvent step, String group) {
        HistoryEvent event = step.event().redacted().withGroup(group);
        String resource = step.event().resource();
        if (resource.isEmpty()) {
            return event.describe();
        }
        // A resource gets the name that a group of only this resource would have.
        Group alone =
                new Group(
                        new GroupName(resource),
                        NodeName.of(step.node()),
                        List.of(Resource.parse(resource)));
        return event.withResource(PublicNames.preferredName(alone)).describe();
    }
}

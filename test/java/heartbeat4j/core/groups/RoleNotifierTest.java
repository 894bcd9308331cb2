package heartbeat4j.core.groups;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.WEB;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Role;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class RoleNotifierTest {
    private final Outbox outbox = new Outbox();
    private final Policy policy = Fixture.policy(Failback.ON);
    private final ResourceTable resources =
            new ResourceTable(
                    policy,
                    List.of(),
                    new ConfigConsistency(policy, List.of(), Fixture.OURS),
                    outbox);
    private final List<String> told = new ArrayList<>();
    private Optional<String> unfit = Optional.empty();
    private boolean startsFail;
    private final RoleNotifier roles =
            new RoleNotifier(policy, resources, () -> _ -> unfit, outbox);

    /** Works off that wish for the group "ip", and tells what is to be told after each script. */
    private void work(TargetState wish) {
        resources.wantEach(group -> group.equals(WEB) ? wish : TargetState.UNWANTED);
        resources.settle(START);
        settle(false);
    }

    private void settle(boolean ends) {
        roles.settle(ends);
        for (Action action : outbox.drain()) {
            if (action instanceof Action.RunScript run) {
                boolean fails = startsFail && run.verb() == Verb.START;
                resources.finished(
                        START, run.job(), new ScriptResult(fails ? 1 : 0, false, "", ""));
                resources.settle(START);
                settle(ends);
            } else if (action instanceof Action.NotifyRole role && role.group().equals(WEB)) {
                told.add(role.before().map(Role::name).orElse("?") + " " + role.role());
            }
        }
    }

    @Test
    void eachChangeIsToldOnceAndTheFirstWordToo() {
        work(TargetState.UNWANTED);
        work(TargetState.UNWANTED);
        assertEquals(List.of("? BACKUP"), told);

        work(TargetState.WANTED);
        work(TargetState.WANTED);
        work(TargetState.UNWANTED);
        assertEquals(List.of("? BACKUP", "BACKUP MASTER", "MASTER BACKUP"), told);
    }

    @Test
    void aGroupThatDoesNotStartIsAFault() {
        startsFail = true;
        work(TargetState.UNWANTED);
        work(TargetState.WANTED);
        assertEquals(List.of("? BACKUP", "BACKUP FAULT"), told);
    }

    @Test
    void anUnfitNodeIsAFaultUntilItIsFitAgain() {
        work(TargetState.UNWANTED);
        unfit = Optional.of("chk_nginx is bad");
        settle(false);
        unfit = Optional.empty();
        settle(false);
        assertEquals(List.of("? BACKUP", "BACKUP FAULT", "FAULT BACKUP"), told);
    }

    @Test
    void anUnfitNodeThatRunsItAllTheSameIsItsMaster() {
        unfit = Optional.of("chk_nginx is bad");
        work(TargetState.UNWANTED);
        work(TargetState.WANTED);
        assertEquals(List.of("? FAULT", "FAULT MASTER"), told);
    }

    @Test
    void theDaemonsEndIsToldWhenNothingRunsAnyMore() {
        work(TargetState.WANTED);
        settle(true);
        assertEquals("? MASTER", told.getLast());

        work(TargetState.UNWANTED);
        settle(true);
        assertEquals("BACKUP STOP", told.getLast());
    }

    @Test
    void theEndIsToldBeforeTheProcessEnds() {
        work(TargetState.UNWANTED);
        outbox.add(new Action.Exit("an operator asked for it"));
        roles.settle(true);

        List<Action> actions = outbox.drain();
        assertEquals(Action.Exit.class, actions.getLast().getClass());
        assertEquals(3, actions.size());
    }

    @Test
    void aGroupThatHaresourcesNoLongerNamesIsStopped() {
        work(TargetState.WANTED);
        resources.setPolicy(policy.withoutGroups());
        roles.setPolicy(policy.withoutGroups());
        work(TargetState.WANTED);
        assertEquals("MASTER STOP", told.getLast());
    }

    @Test
    void aNodeThatCannotHaveAGroupSaysNothingOfIt() {
        NodeName carol = NodeName.of("carol");
        Policy three = three(carol);
        RoleNotifier ofCarol = new RoleNotifier(three, resources, () -> _ -> unfit, outbox);
        work(TargetState.UNWANTED);

        ofCarol.settle(false);
        assertEquals(List.of(), outbox.drain());
    }

    private Policy three(NodeName self) {
        Group pinned =
                new Group(WEB, List.of(ALICE, Fixture.BOB), policy.groups().getFirst().resources());
        return new Policy(
                self,
                List.of(ALICE, Fixture.BOB, self),
                policy.links(),
                List.of(pinned),
                policy.timing(),
                policy.failback(),
                policy.limits(),
                1,
                policy.pings(),
                policy.quorum(),
                policy.fencing(),
                policy.lease(),
                policy.flaps(),
                policy.tiebreaker(),
                policy.health(),
                false,
                GroupMoves.TOGETHER);
    }
}

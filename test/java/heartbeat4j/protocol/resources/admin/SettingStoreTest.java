package heartbeat4j.protocol.resources.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.AdminSetting.SettingKey;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SettingStoreTest {
  private static final Moment START = new Moment(0);
  private static final SettingKey BOB = new SettingKey(Kind.STANDBY, "bob");

  private final SettingStore store = new SettingStore();

  private static AdminSetting setting(SettingKey key, boolean on, long version, String node) {
    return new AdminSetting(
        key, on, version, NodeName.of(node), "root", 1, Optional.empty(), List.of());
  }

  @Test
  void aStaleCopyDoesNotUndoALaterCommand() {
    store.merge(START, setting(BOB, false, 8, "alice"));

    assertFalse(store.merge(START, setting(BOB, true, 7, "bob")));

    assertFalse(store.isOn(BOB));
  }

  @Test
  void commandOverridesASettingFromANodeWithAFastClock() {
    store.merge(START, setting(BOB, true, 9_000_000_000L, "bob"));

    store.merge(START, setting(BOB, false, store.nextVersion(1_800_000_000L), "alice"));

    assertFalse(store.isOn(BOB));
  }

  @Test
  void aSettingExpiresOnceAndItsCopyDoesNotRestartIt() {
    Duration time = Duration.ofSeconds(30);
    AdminSetting timed = setting(BOB, true, 7, "bob").withTimeLeft(Optional.of(time));
    store.merge(START, timed);
    store.merge(START.plus(Duration.ofSeconds(20)), timed);
    assertEquals(START.plus(time), store.wakeAt());

    store.expiredSettings(START.plus(time)).forEach(it -> store.merge(START.plus(time), it));
    store.merge(START.plus(time), timed);

    assertFalse(store.isOn(BOB));
    assertEquals(Moment.NEVER, store.wakeAt());
  }

  /** Delivers a heartbeat in reply to one of the receiver. */
  private static void send(SettingStore from, SettingStore to) {
    List<AdminSetting> outdated = to.allSettings(START).stream().filter(from::isOutdated).toList();
    to.withOutdatedSwitchedOff(from.settingsToAdvertise(START, outdated))
        .forEach(it -> to.merge(START, it));
    to.mergeHistory(from.history());
  }

  private static void exchange(SettingStore one, SettingStore other) {
    send(one, other);
    send(other, one);
  }

  private static void endMany(SettingStore store, String node) {
    for (int i = 0; i < 100; i++) {
      SettingKey key = new SettingKey(Kind.MAINTENANCE, "group" + i);
      store.merge(START, setting(key, false, store.nextVersion(10), node));
    }
  }

  @Test
  void aSettingStaysOffAfterItsRecordHasBeenDropped() {
    SettingStore absent = new SettingStore();
    absent.merge(START, setting(BOB, true, 7, "bob"));
    exchange(absent, store);
    store.merge(START, setting(BOB, false, 8, "alice"));
    endMany(store, "alice");
    SettingStore added = new SettingStore();
    exchange(store, added);

    exchange(absent, added);

    assertFalse(added.isOn(BOB));
    assertFalse(absent.isOn(BOB));
    assertEquals(store.digest(), absent.digest());
    assertEquals(store.detailsDigest(), absent.detailsDigest());
  }

  @Test
  void anExpiredSettingStaysOffAfterItsRecordHasBeenDropped() {
    AdminSetting timed = setting(BOB, true, 7, "bob").withTimeLeft(Optional.of(Duration.ZERO));
    store.merge(START, timed);
    endMany(store, "alice");
    store.expiredSettings(START).forEach(it -> store.merge(START, it));

    assertEquals(Optional.empty(), store.find(BOB));
    assertEquals(List.of(timed.asExpired()), store.withOutdatedSwitchedOff(List.of(timed)));
  }

  @Test
  void oldActiveSettingsSurviveThePruningOfEndedOnes() {
    SettingKey shared = new SettingKey(Kind.DISABLED, "db");
    SettingStore alone = new SettingStore();
    alone.merge(START, setting(shared, true, 6, "bob"));
    exchange(alone, store);
    alone.merge(START, setting(BOB, true, 7, "bob"));
    endMany(store, "alice");

    exchange(store, alone);

    for (SettingStore each : List.of(store, alone)) {
      assertTrue(each.isOn(shared));
      assertTrue(each.isOn(BOB));
    }
  }

  @Test
  void aHeartbeatHasABoundedNumberOfResourcesAndTheDigestsStillConverge() {
    List<String> sums = IntStream.range(100_000, 101_000).mapToObj(Integer::toString).toList();
    for (int i = 0; i < AdminSetting.ON_MAX; i++) {
      SettingKey key = new SettingKey(Kind.MAINTENANCE, "group" + i);
      store.merge(START, setting(key, true, i, "alice").withResources(sums));
    }
    SettingStore peer = new SettingStore();

    exchange(store, peer);

    assertEquals(
        AdminSetting.RESOURCES_MAX,
        peer.allSettings(START).stream().mapToInt(it -> it.resources().size()).sum());
    assertEquals(store.detailsDigest(), peer.detailsDigest());
  }

  /** The test uses more keys than a store retains. */
  @Test
  void twoStoresConvergeByExchangingTheirSettings() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      List<SettingStore> stores = List.of(new SettingStore(), new SettingStore());
      for (int i = 0; i < 150; i++) {
        int node = random.nextInt(2);
        SettingKey key = new SettingKey(Kind.DISABLED, "group" + random.nextInt(80));
        long version = stores.get(node).nextVersion(i);
        stores.get(node).merge(START, setting(key, random.nextInt(4) == 0, version, "n" + node));
      }

      for (int round = 0; round < 4; round++) {
        SettingStore receiver = stores.get(round % 2);
        send(stores.get(1 - round % 2), receiver);
      }

      assertEquals(
          stores.get(0).allSettings(START), stores.get(1).allSettings(START), "seed " + seed);
      assertEquals(stores.get(0).digest(), stores.get(1).digest());
      assertTrue(stores.get(0).allSettings(START).size() > AdminSetting.ON_MAX);
    }
  }
}

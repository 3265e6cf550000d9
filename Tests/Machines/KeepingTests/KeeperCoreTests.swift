import Keeping
import Market
import NodeAPI
import NodeCrypto
import TestIdentifiers
import Testing

@Suite("A workspace's keeper")
struct KeeperCoreTests {
  private func running() -> SimulatedKeeper {
    var keeper = SimulatedKeeper()
    keeper.run(seconds: 1)
    #expect(keeper.stored.state == .running && keeper.machineEpoch == 1000)
    return keeper
  }

  @Test("it saves every five minutes, shortly before the end and once afterwards, and rarely asks the node")
  func schedule() {
    var keeper = running()
    keeper.run(seconds: 116 * 60)
    #expect(keeper.transfers == [.restore] + Array(repeating: .save, count: 23))
    #expect(keeper.nodeCalls <= keeper.time.seconds / 10 + 1)
    keeper.run(seconds: 5 * 60)
    #expect(keeper.transfers.count == 26 && keeper.stored.state == .stopped && keeper.stored.problem == nil)
  }

  @Test("a slow restore does not delay the first save")
  func slowRestore() {
    var keeper = SimulatedKeeper()
    keeper.restoreMs = 30 * SimulatedKeeper.minute
    keeper.run(seconds: 6 * 60)
    #expect(keeper.transfers == [.restore, .save])
  }

  @Test("unsaved work on a kept disk is saved before anything is restored, wherever the keeper dies", arguments: 1...20)
  func keptDisk(effectsUntilCrash: Int) {
    var keeper = SimulatedKeeper()
    keeper.hasUnsavedDisk = true
    keeper.machineEpoch = 1001
    keeper.effectsUntilCrash = effectsUntilCrash
    keeper.run(seconds: 30)
    #expect(keeper.stored.state == .running && keeper.savedEpoch == 1001 && keeper.machineEpoch == 1001)
  }

  @Test("a keeper that starts with a damaged status saves the work on the machine at once")
  func damagedStatus() {
    var keeper = running()
    keeper.lease.readyMs = 0
    keeper.run(seconds: 4 * 60)
    keeper.machineEpoch = 1001
    keeper.loseStatus()
    keeper.effectsUntilCrash = 1
    keeper.run(seconds: 2)
    #expect(keeper.transfers == [.restore, .restore, .save] && keeper.savedEpoch == 1001)
  }

  @Test("it saves at the start of an interruption's notice, and again near its end")
  func notice() {
    var keeper = running()
    keeper.lease.interruptionMs = keeper.time + 120_000
    keeper.run(seconds: 80)
    keeper.machineEpoch = 1001
    keeper.run(seconds: 30)
    #expect(keeper.transfers == [.restore, .save, .save])
    #expect(keeper.savedEpoch == 1001)
  }

  @Test("a machine that is in use is saved before anything is restored, even after its end", arguments: [false, true])
  func adoption(hasEnded: Bool) {
    var keeper = SimulatedKeeper()
    keeper.machineEpoch = 1001
    keeper.adopt()
    if hasEnded { keeper.endLease() }
    keeper.run(seconds: 2)
    #expect(keeper.transfers == (hasEnded ? [.save, .rescue] : [.rescue, .refill, .save]))
    #expect(keeper.savedEpoch == 1001)
    #expect(keeper.machineEpoch == 1001)
  }

  @Test("an automatic workspace holds up no login, and saves a machine that it has never reached before its end")
  func automatic() {
    var keeper = SimulatedKeeper()
    keeper.beAutomatic()
    keeper.transferFailure = "no route"
    keeper.run(seconds: 5)
    #expect(!keeper.stored.isAwaitingFiles)
    keeper.machineEpoch = 7
    keeper.transferFailure = nil
    keeper.endLease()
    keeper.run(seconds: 11)
    #expect(keeper.savedEpoch == 7 && keeper.stored.state == .stopped && keeper.stored.warning == nil)
  }

  @Test("an automatic workspace stops quietly if its lease fails, or if another takes over its machine")
  func automaticUnused() {
    var failed = SimulatedKeeper()
    failed.beAutomatic()
    failed.lease.state = .failed
    failed.run(seconds: 1)
    #expect(failed.stored.state == .stopped && failed.trouble == nil)

    var released = running()
    released.requests = [.release]
    released.run(seconds: 1)
    #expect(released.stored.state == .stopped && !released.lease.isOver && released.requests.isEmpty)
  }

  @Test("the owner hears that a start command may have run in a lease that its node has missed")
  func automaticMissed() {
    var keeper = SimulatedKeeper()
    keeper.beAutomatic()
    keeper.lease.state = .failed
    keeper.lease.setup = .init(command: "train")
    keeper.run(seconds: 1)
    #expect(keeper.trouble?.hasSuffix("cannot be fetched") == true)
  }

  @Test(
    "the same holds for a lease that the owner has ended unseen, unless its provider answers", arguments: [true, false])
  func automaticEndedUnseen(isAnswered: Bool) {
    var keeper = SimulatedKeeper()
    keeper.beAutomatic()
    keeper.lease.state = .failed
    keeper.lease.setup = .init(command: "train")
    keeper.lease.ending = .init(timeMs: 0, by: .renter, fault: .renter, reason: .givenUp)
    keeper.lease.isAgreed = false
    keeper.run(seconds: 2)
    keeper.lease.isAgreed = isAnswered
    keeper.run(seconds: 20)
    #expect(keeper.stored.state == .stopped && (keeper.trouble == nil) == isAnswered)
  }

  @Test("a save that the end has broken is no trouble, even if the provider needs a moment for the next")
  func brokenByEnd() {
    var keeper = running()
    keeper.transferFailure = "broken pipe"
    keeper.requests = [.save]
    keeper.run(seconds: 1)
    keeper.endLease()
    keeper.requests = [.stop]
    keeper.run(seconds: 1)
    #expect(keeper.stored.state == .stopping && keeper.trouble == nil)
  }

  @Test("logins wait for as long as the restore fails")
  func failingRestore() {
    var keeper = SimulatedKeeper()
    keeper.transferFailure = "no route"
    keeper.run(seconds: 60)
    #expect(keeper.stored.isAwaitingFiles && keeper.trouble == "restoring failed: no route")
    keeper.transferFailure = nil
    keeper.run(seconds: 11)
    #expect(!keeper.stored.isAwaitingFiles && keeper.trouble == nil)
  }

  @Test("logins wait for the files when an extension gets an empty machine")
  func lateExtension() {
    var keeper = running()
    keeper.lease.state = .preparing
    keeper.hasMarker = false
    keeper.machineEpoch = 0
    keeper.run(seconds: 11)
    #expect(keeper.stored.isAwaitingFiles)
    keeper.lease.state = .ready
    keeper.run(seconds: 11)
    #expect(keeper.transfers == [.restore, .save, .refill, .save])
    #expect(keeper.stored.warning?.hasSuffix("may be missing") == true)
    #expect(keeper.stored.state == .running && keeper.machineEpoch == 1000)
  }

  @Test("a machine that has lost its files gets them back without waiting for the next save")
  func lostFiles() {
    var keeper = running()
    keeper.hasMarker = false
    keeper.machineEpoch = 0
    keeper.lease.filesLostMs = keeper.time
    #expect(keeper.stored.overlooksLoss(on: keeper.lease))
    keeper.run(seconds: 30)
    #expect(!keeper.stored.overlooksLoss(on: keeper.lease))
    #expect(keeper.transfers == [.restore, .save, .refill, .save])
    #expect(keeper.machineEpoch == 1000)
  }

  @Test("lost files leave a warning, even if the status that knew of their restore is damaged")
  func lostFilesAndStatus() {
    var keeper = running()
    keeper.lease.readyMs = 0
    keeper.hasMarker = false
    keeper.lease.filesLostMs = keeper.time
    keeper.loseStatus()
    var core = KeeperCore(keeper.stored)
    var effects: [KeeperEffect] = []
    core.handle(.lease(keeper.lease), now: .init(keeper.time), into: &effects)
    #expect(core.status.warnsOfRefill)
  }

  @Test("logins wait for lost files for as long as transfers fail")
  func lostFilesWithoutPath() {
    var keeper = running()
    keeper.hasMarker = false
    keeper.lease.filesLostMs = keeper.time
    keeper.transferFailure = "no route"
    keeper.run(seconds: 30)
    #expect(keeper.stored.isAwaitingFiles)

    keeper.transferFailure = nil
    keeper.run(seconds: 30)
    #expect(keeper.hasMarker && keeper.stored.state == .running)
  }

  @Test("a keeper that was killed while it looked for the files lets nobody in when it looks again")
  func killedDuringCheck() {
    let keeper = running()
    var status = keeper.stored
    status.state = .restoring
    var core = KeeperCore(status)
    var effects: [KeeperEffect] = []
    core.handle(.lease(keeper.lease), now: .init(keeper.time), into: &effects)
    #expect(!effects.isEmpty && core.status.isAwaitingFiles)
  }

  @Test(
    "a loss just before the end leaves a warning, even if the provider has not reported it", arguments: [true, false])
  func lossBeforeEnd(isReported: Bool) {
    var keeper = running()
    keeper.hasMarker = false
    if isReported { keeper.lease.filesLostMs = keeper.time }
    keeper.endLease()
    keeper.run(seconds: 30)
    #expect(keeper.stored.state == .stopped)
    #expect(keeper.stored.warning?.hasSuffix("may be missing") == true)
  }

  @Test("a stop that saves first ends the lease only after that")
  func stop() {
    var keeper = running()
    keeper.machineEpoch = 1001
    keeper.transferFailure = "no route"
    keeper.requests = [.stop]
    keeper.run(seconds: 1)
    #expect(!keeper.lease.isOver && keeper.requests.isEmpty && keeper.stored.problem == "saving failed: no route")
    keeper.transferFailure = nil
    keeper.requests = [.stop]
    keeper.run(seconds: 2)
    #expect(keeper.lease.isOver && keeper.savedEpoch == 1001 && keeper.stored.state == .stopped)
  }

  @Test("a stop leaves a lease that is paused for its path, whose files could not be fetched afterwards")
  func stopWithoutPath() {
    var keeper = running()
    keeper.lease.state = .paused
    keeper.lease.path = PathDocument(.blocked, problem: "The relay is used up.")
    keeper.requests = [.stop]
    keeper.run(seconds: 1)
    #expect(!keeper.lease.isOver && keeper.requests.isEmpty && keeper.stored.problem == "The relay is used up")
  }

  @Test("a second failed save is trouble, and so is silence when not even the status can be stored")
  func trouble() {
    var failing = running()
    failing.transferFailure = "no room"
    failing.run(seconds: 305)
    #expect(failing.stored.problem != nil && failing.trouble == nil)
    failing.run(seconds: 10)
    #expect(failing.trouble == "saving failed: no room")

    var full = running()
    full.isDiskFull = true
    full.run(seconds: 20 * 60)
    #expect(full.trouble == "saving has fallen behind")
    full.isDiskFull = false
    full.run(seconds: 161)
    #expect(full.trouble == nil)
  }

  @Test("saves that keep failing leave pauses in which an idle machine is seen to be idle")
  func backOff() {
    var keeper = running()
    keeper.transferFailure = "no room"
    keeper.run(seconds: 300 + 10 + 20 + 40 + 80 + 160 + 160 + 5)
    #expect(keeper.transfers == [.restore] + Array(repeating: .save, count: 7))
  }

  @Test("a machine without its marker gets the files again, or after the end gives up those that it has")
  func lostMarker() {
    var live = running()
    live.hasMarker = false
    live.machineEpoch = 0
    live.requests = [.save]
    live.run(seconds: 1)
    #expect(live.transfers == [.restore, .save, .refill, .save] && live.savedEpoch == 1000)

    var ended = running()
    ended.hasMarker = false
    ended.machineEpoch = 1001
    ended.endLease()
    ended.run(seconds: 11)
    #expect(ended.savedEpoch == 1001 && ended.stored.state == .stopped)
  }

  @Test("files at risk are reported even after the status was lost", arguments: [LeaseDocument.State.paused, .ended])
  func lostStatus(state: LeaseDocument.State) {
    var keeper = SimulatedKeeper()
    keeper.lease.readyMs = 0
    keeper.lease.state = state
    keeper.run(seconds: 1)
    #expect(keeper.trouble != nil)
  }

  @Test("a newer rental waits half a minute for the former machine, and keeps its own requests")
  func replaced() {
    var keeper = running()
    keeper.transferFailure = "no route"
    keeper.endLease()
    keeper.latestRental = "second"
    keeper.requests = [.stop]
    keeper.run(seconds: 29)
    #expect(keeper.stored.state == .stopping)
    keeper.run(seconds: 2)
    #expect(
      keeper.stored.state == .stopped && keeper.trouble != nil && keeper.requests == [.stop])
  }

  @Test("through crashes between any two effects, full disks, damage and outages, the last checkpoint is saved")
  func faults() {
    for seed in UInt64(0)..<1000 {
      var random = SplitMix64(seed: seed)
      var keeper = SimulatedKeeper()
      keeper.isTraining = true
      for _ in 0..<Int.random(in: 1...12, using: &random) {
        keeper.effectsUntilCrash = Int.random(in: 1...12, using: &random)
        keeper.isDiskFull = Int.random(in: 0..<4, using: &random) == 0
        keeper.transferFailure = Int.random(in: 0..<4, using: &random) == 0 ? "no route" : nil
        if Int.random(in: 0..<4, using: &random) == 0 { keeper.requests.insert(.save) }
        if Int.random(in: 0..<12, using: &random) == 0 { keeper.requests.insert(.stop) }
        if Int.random(in: 0..<8, using: &random) == 0, !keeper.lease.isOver { keeper.loseStatus() }
        let epochs = (keeper.machineEpoch, keeper.savedEpoch)
        keeper.run(seconds: Int64.random(in: 1...12, using: &random))
        #expect(keeper.machineEpoch >= epochs.0 && keeper.savedEpoch >= epochs.1, "seed \(seed)")
        #expect(keeper.stored.isAwaitingFiles || keeper.hasMarker || keeper.lease.isOver, "seed \(seed)")
      }
      keeper.isDiskFull = false
      keeper.transferFailure = nil
      keeper.endLease()
      keeper.run(seconds: 25)
      #expect(keeper.stored.state == .stopped && keeper.savedEpoch == max(1000, keeper.machineEpoch), "seed \(seed)")
    }
  }

  @Test("a start command's wait for the files is hidden from its renter")
  func gate() {
    let command = "python train.py\r\necho done"
    #expect(RestoreMarker.ungated(RestoreMarker(rental: "52c1").gated(command)) == command)
    #expect(RestoreMarker.ungated(command) == command)
  }

  @Test("a lease that the node has forgotten is trouble, even if the status knows of no restore")
  func forgottenLease() {
    var core = KeeperCore(WorkspaceStatus(rental: "first"))
    var effects: [KeeperEffect] = []
    core.handle(.lease(nil), now: .zero, into: &effects)
    #expect(core.status.state == .stopped)
    #expect(core.status.trouble(now: .zero) == "the node no longer knows its last lease")

    let next = WorkspaceStatus(rental: "second", stored: core.status)
    #expect(next.warning?.hasSuffix("may be missing: the node no longer knows its last lease") == true)
  }
}

import Coordination
import Market
import Testing

@Suite("when a node rests")
struct RestPolicyTests {
  private func time(_ seconds: Int64) -> Timestamp { Timestamp(milliseconds: 1000 * seconds) }

  @Test("the idle time counts from the last reason or request")
  func idleTime() {
    var policy = RestPolicy(idleMilliseconds: 300_000, now: time(0))
    var answers = [policy.review(.lease, now: time(400)), policy.review(nil, now: time(699))]
    policy.beginRequest()
    answers.append(policy.review(nil, now: time(1000)))
    #expect(policy.reason == .client)
    policy.endRequest(now: time(1100))
    answers += [policy.review(nil, now: time(1399)), policy.review(nil, now: time(1400))]
    #expect(answers == [false, false, false, false, true])
  }

  @Test("a night's sleep through the end of a lease is no idle time")
  func closedLid() {
    var policy = RestPolicy(idleMilliseconds: 300_000, now: time(0))
    _ = policy.review(.lease, now: time(10))
    let answers = [30_000, 30_299, 30_300].map { policy.review(nil, now: time($0)) }
    #expect(answers == [false, false, true])
  }

  @Test("a clock that is set back does not keep it awake, but the setting does")
  func clockAndSetting() {
    var policy = RestPolicy(idleMilliseconds: 300_000, now: time(90_000))
    var answers = [policy.review(nil, now: time(0)), policy.review(nil, now: time(300))]
    policy.idleMilliseconds = nil
    answers.append(policy.review(nil, now: time(9000)))
    #expect(answers == [false, true, false] && policy.reason == .setting)
  }
}

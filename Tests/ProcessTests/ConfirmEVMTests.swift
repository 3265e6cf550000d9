import Testing

extension NodeProcessTests {
  @Suite("The program that confirms token payments", .timeLimit(.minutes(5)))
  struct ConfirmEVMTests {
    @Test(
      "its own tests pass against a mock RPC server",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"), arguments: ["ServerTest", "MatchingTest"])
    func passes(suite: String) async throws {
      let tests = TestPython.root + "/Tests/ProcessTests/Client/confirm_evm_test.py"
      let run = try await FinishedCommand.run(TestPython.path, ["-B", tests, suite], within: .seconds(240))
      #expect(run.isSuccess, "\(run)")
    }
  }
}

import Market
import Testing
import WorkerProtocol

@testable import Worker

@Suite("The software that suits a driver")
struct SoftwareTests {
  private func fit(_ driver: UInt32, cuda: UInt32, _ gpu: String = "NVIDIA GeForce RTX 4090") -> DriverFit {
    DriverFit(
      driver: DriverVersion(numbers: [driver]), cuda: DriverVersion(numbers: [cuda]), gpu: gpu,
      software: SoftwareTable())
  }

  @Test("on a new driver, PyTorch still has to suit the GPU and the image's compiler")
  func constraints() {
    let software = SoftwareTable()
    #expect(fit(580, cuda: 13).constraints(in: software.newestCuda.name) == nil)
    #expect(fit(580, cuda: 13).constraints(in: software.cuda.name)?.hasPrefix("cuda-toolkit<13") == true)
    #expect(fit(580, cuda: 13, "Tesla V100-SXM2-16GB").constraints(in: "python")?.hasPrefix("cuda-toolkit<13") == true)
    #expect(fit(580, cuda: 13, "Tesla P40").constraints(in: "python")?.hasPrefix("cuda-toolkit<12.8") == true)
  }

  @Test("an image is refused only if no kind of compatibility lets it run")
  func images() throws {
    let newer = ["NVIDIA_REQUIRE_CUDA": "cuda>=13.0 brand=tesla,driver>=550,driver<551"]
    let old = fit(550, cuda: 12)
    #expect(throws: StorageError.self) { try old.check(image: "a", variables: newer) }
    #expect(throws: StorageError.self) { try old.check(image: "pytorch:2.12.0-cuda13.0", variables: [:]) }
    try old.check(image: "a", variables: ["NVIDIA_REQUIRE_CUDA": "cuda>=12.8"])
    try old.check(image: "a:cu130", variables: ["NVIDIA_DISABLE_REQUIRE": "1"])
    try fit(550, cuda: 12, "NVIDIA H200").check(image: "a", variables: newer)
  }

  @Test("an owner replaces single entries of the table, and a mistake is refused")
  func overriding() throws {
    var expected = SoftwareTable()
    expected.defaultImage = "python:3.13"
    #expect(try SoftwareTable(overriding: Array(#"{"default_image": "python:3.13"}"#.utf8)) == expected)
    for mistake in ["[]", #"{"vlm": {}}"#, #"{"vllm": "a"}"#, #"{"default_image": "--privileged"}"#] {
      #expect(throws: (any Error).self) { try SoftwareTable(overriding: Array(mistake.utf8)) }
    }
  }
}

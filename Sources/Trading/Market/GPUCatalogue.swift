/// The GPU classes that ship with the program, for markets of the second and third formats.
///
/// A class's number is its position in ``classes``, and orders name classes by number. So the list is append-only: never
/// remove or reorder an entry, and never change its id or memory. A new entry must not match a GPU that an earlier one
/// matches, or an older provider and a newer renter would disagree about what was delivered.
public enum GPUCatalogue {
  /// How many numbers are reserved for the catalogue. A market's custom classes are numbered from here.
  public static let capacity = 1024

  /// The prefix of every custom class's id. The catalogue never uses it, so an update cannot take a market's name.
  public static let customPrefix = "custom-"

  /// The classes, by number. `Tests/Fixtures/gpu-models.csv` has the sources of the names and memory sizes. Board power
  /// is nominal, and only serves as an estimate until a machine has measured its own.
  public static let classes: [GPUClass] = [
    entry("b200-sxm-180g", "NVIDIA", "B200", "SXM", mib: 183_359, watts: 1000),
    entry("h200-sxm-141g", "NVIDIA", "H200", "SXM", mib: 143_771, watts: 700),
    entry("h100-sxm-80g", "NVIDIA", "H100", "SXM", mib: 81_559, watts: 700),
    entry("h100-nvl-94g", "NVIDIA", "H100", "NVL", mib: 95_830, watts: 400),
    entry("h100-pcie-80g", "NVIDIA", "H100", "PCIe", mib: 81_559, watts: 350),
    entry("a100-sxm-80g", "NVIDIA", "A100", "SXM", mib: 81_920, watts: 400),
    entry("a100-sxm-40g", "NVIDIA", "A100", "SXM", mib: 40_960, watts: 400),
    entry("a100-pcie-80g", "NVIDIA", "A100", "PCIe", mib: 81_920, watts: 300),
    entry("rtxpro6000s-96g", "NVIDIA", "RTX PRO 6000 Server", "PCIe", mib: 97_887, watts: 600),
    entry("rtx6000ada-48g", "NVIDIA", "RTX 6000 Ada", "PCIe", mib: 49_140, watts: 300),
    entry("l40s-48g", "NVIDIA", "L40S", "PCIe", mib: 46_068, watts: 350),
    entry("a40-48g", "NVIDIA", "A40", "PCIe", mib: 46_068, watts: 300),
    entry("v100-16g", "NVIDIA", "V100", "PCIe", mib: 16_384, watts: 250),
    entry("rtxa6000-48g", "NVIDIA", "RTX A6000", "PCIe", mib: 49_140, watts: 300),
    entry("rtxa2000-6g", "NVIDIA", "RTX A2000", "PCIe", mib: 6138, watts: 70),
    entry("rtx5090-32g", "NVIDIA", "RTX 5090", "PCIe", mib: 32_607, watts: 575),
    entry("rtx4090-48g", "NVIDIA", "RTX 4090", "PCIe", mib: 49_140, watts: 450),
    entry("rtx4090-24g", "NVIDIA", "RTX 4090", "PCIe", mib: 24_564, watts: 450),
    entry("rtx4070tis-16g", "NVIDIA", "RTX 4070 Ti SUPER", "PCIe", mib: 16_376, watts: 285),
    entry("rtx4060ti-16g", "NVIDIA", "RTX 4060 Ti", "PCIe", mib: 16_380, watts: 165),
    entry("rtx3090-24g", "NVIDIA", "RTX 3090", "PCIe", mib: 24_576, watts: 350),
    entry("rtx3080-10g", "NVIDIA", "RTX 3080", "PCIe", mib: 10_240, watts: 320),
    entry("rtx3070-8g", "NVIDIA", "RTX 3070", "PCIe", mib: 8192, watts: 220),
    entry("rtx3060ti-8g", "NVIDIA", "RTX 3060 Ti", "PCIe", mib: 8192, watts: 200),
    entry("rtx3060-12g", "NVIDIA", "RTX 3060", "PCIe", mib: 12_288, watts: 170),
    entry("a100-pcie-40g", "NVIDIA", "A100", "PCIe", mib: 40_960, watts: 250),
    entry("h200-nvl-141g", "NVIDIA", "H200", "NVL", mib: 144_384, watts: 600),
    entry("b300-sxm-270g", "NVIDIA", "B300", "SXM", mib: 276_480, watts: 1100),
    entry("gb200-186g", "NVIDIA", "GB200", "Superchip", mib: 190_464, watts: 1200),
    entry("gh200-96g", "NVIDIA", "GH200", "Superchip", mib: 98_304, watts: 900),
    entry("l40-48g", "NVIDIA", "L40", "PCIe", mib: 49_152, watts: 300),
    entry("l4-24g", "NVIDIA", "L4", "PCIe", mib: 24_576, watts: 72),
    entry("a10-24g", "NVIDIA", "A10", "PCIe", mib: 24_576, watts: 150),
    entry("a10g-24g", "NVIDIA", "A10G", "PCIe", mib: 24_576, watts: 300),
    entry("a16-16g", "NVIDIA", "A16", "PCIe", mib: 16_384, watts: 63),
    entry("a30-24g", "NVIDIA", "A30", "PCIe", mib: 24_576, watts: 165),
    entry("t4-16g", "NVIDIA", "T4", "PCIe", mib: 16_384, watts: 70),
    entry("v100-sxm-16g", "NVIDIA", "V100", "SXM", mib: 16_384, watts: 300),
    entry("v100-sxm-32g", "NVIDIA", "V100", "SXM", mib: 32_768, watts: 300),
    entry("v100-fhhl-16g", "NVIDIA", "V100", "FHHL", mib: 16_384, watts: 150),
    entry("rtxpro6000w-96g", "NVIDIA", "RTX PRO 6000 Workstation", "PCIe", mib: 97_887, watts: 600),
    entry("rtxpro6000maxq-96g", "NVIDIA", "RTX PRO 6000 Max-Q Workstation", "PCIe", mib: 98_304, watts: 300),
    entry("rtxpro4500-32g", "NVIDIA", "RTX PRO 4500", "PCIe", mib: 32_768, watts: 200),
    entry("rtx5000ada-32g", "NVIDIA", "RTX 5000 Ada", "PCIe", mib: 32_768, watts: 250),
    entry("rtx4000ada-20g", "NVIDIA", "RTX 4000 Ada", "PCIe", mib: 20_480, watts: 130),
    entry("rtx4000sffada-20g", "NVIDIA", "RTX 4000 SFF Ada", "PCIe", mib: 20_480, watts: 70),
    entry("rtx2000ada-16g", "NVIDIA", "RTX 2000 Ada", "PCIe", mib: 16_384, watts: 70),
    entry("rtxa5000-24g", "NVIDIA", "RTX A5000", "PCIe", mib: 24_564, watts: 230),
    entry("rtxa4500-20g", "NVIDIA", "RTX A4500", "PCIe", mib: 20_480, watts: 200),
    entry("rtxa4000-16g", "NVIDIA", "RTX A4000", "PCIe", mib: 16_384, watts: 140),
    entry("quadrortx6000-24g", "NVIDIA", "Quadro RTX 6000", "PCIe", mib: 23_040, watts: 260),
    entry("rtx5080-16g", "NVIDIA", "RTX 5080", "PCIe", mib: 16_384, watts: 360),
    entry("rtx5070ti-16g", "NVIDIA", "RTX 5070 Ti", "PCIe", mib: 16_384, watts: 300),
    entry("rtx5070-12g", "NVIDIA", "RTX 5070", "PCIe", mib: 12_288, watts: 250),
    entry("rtx5060ti-16g", "NVIDIA", "RTX 5060 Ti", "PCIe", mib: 16_311, watts: 180),
    entry("rtx5060-8g", "NVIDIA", "RTX 5060", "PCIe", mib: 8192, watts: 145),
    entry("rtx4080s-16g", "NVIDIA", "RTX 4080 SUPER", "PCIe", mib: 16_376, watts: 320),
    entry("rtx4080-16g", "NVIDIA", "RTX 4080", "PCIe", mib: 16_384, watts: 320),
    entry("rtx4070ti-12g", "NVIDIA", "RTX 4070 Ti", "PCIe", mib: 12_288, watts: 285),
    entry("rtx4070s-12g", "NVIDIA", "RTX 4070 SUPER", "PCIe", mib: 12_288, watts: 220),
    entry("rtx4070-12g", "NVIDIA", "RTX 4070", "PCIe", mib: 12_288, watts: 200),
    entry("rtx4060ti-8g", "NVIDIA", "RTX 4060 Ti", "PCIe", mib: 8192, watts: 160),
    entry("rtx4060-8g", "NVIDIA", "RTX 4060", "PCIe", mib: 8192, watts: 115),
    entry("rtx3090ti-24g", "NVIDIA", "RTX 3090 Ti", "PCIe", mib: 24_576, watts: 450),
    entry("rtx3080ti-12g", "NVIDIA", "RTX 3080 Ti", "PCIe", mib: 12_288, watts: 350),
    entry("rtx3070ti-8g", "NVIDIA", "RTX 3070 Ti", "PCIe", mib: 8192, watts: 290),
    entry("rtx3060-8g", "NVIDIA", "RTX 3060", "PCIe", mib: 8192, watts: 170),
    entry("rtx2080ti-11g", "NVIDIA", "RTX 2080 Ti", "PCIe", mib: 11_264, watts: 250),
    entry("mi300x-192g", "AMD", "MI300X", "OAM", mib: 196_608, watts: 750),
    entry("gh200-144g", "NVIDIA", "GH200", "Superchip", mib: 147_456, watts: 900),
  ]

  private static func entry(
    _ id: String, _ vendor: String, _ model: String, _ interface: String, mib: Int64, watts: Int64
  ) -> GPUClass {
    GPUClass(id: id, vendor: vendor, model: model, interface: interface, vramMiB: mib, boardPowerWatts: watts)
  }
}

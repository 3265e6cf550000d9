# pragma version ~=0.4.3
# A stand-in for the OP Stack's GasPriceOracle, for tests only.

# The same as DATA_FEE_WEI_PER_BYTE in evm.py.
WEI_PER_BYTE: constant(uint256) = 30_000_000


@external
@view
def getL1FeeUpperBound(size: uint256) -> uint256:
    return size * WEI_PER_BYTE

"""Stand-ins that word their answers as real wallets do: the provider's as LNbits, and the renter's as Alby Hub."""

import time

from stand_ins import Document, Invoice, StandIns, WalletError

FEE_MILLISATOSHIS = 1500


class RealisticWallets(StandIns):
    async def answer(self, name: str, method: str, parameters: Document) -> Document:
        try:
            result = await super().answer(name, method, parameters)
        except WalletError as error:
            # LNbits has no code for an unknown payment, and Alby Hub none for a failed one.
            lacking_code = "NOT_FOUND" if name == "provider" else "PAYMENT_FAILED"
            raise WalletError("INTERNAL" if str(error) == lacking_code else str(error)) from error
        match method:
            case "make_invoice":
                self._invoices[-1].is_hashed = name == "provider"
                return self._record(name, self._invoices[-1])
            case "pay_invoice" if name == "renter":
                return result | {"fees_paid": FEE_MILLISATOSHIS}
            case "lookup_invoice":
                return self._reworded(name, result)
            case "list_transactions":
                return {"transactions": [self._reworded(name, record) for record in result["transactions"]]}
        return result

    def _reworded(self, name: str, record: Document) -> Document:
        return self._record(name, next(one for one in self._invoices if one.hash.hex() == record["payment_hash"]))

    def _record(self, name: str, invoice: Invoice) -> Document:
        record = invoice.document(name)
        has_expired = not invoice.is_settled and time.time() > invoice.created_at + invoice.expiry
        if name == invoice.payer and invoice.is_settled:
            record["fees_paid"] = FEE_MILLISATOSHIS
        if name == "renter":
            return record | {"state": "expired"} if has_expired else record
        del record["state"]
        if name == invoice.payee:
            record |= {"description": invoice.description, "preimage": invoice.preimage.hex()}
            if has_expired:
                record["settled_at"] = invoice.created_at
        return record

import Accounts
import Claims
import NodeAPI

// The API's words for the ledger's cases.

extension ClaimDocument.Kind {
  package init(_ kind: Claim.Kind) {
    switch kind {
    case .resale: self = .resale
    case .share: self = .share
    case .pledge: self = .pledge
    }
  }
}

extension ClaimDocument.Role {
  package init(_ role: ClaimRole) {
    switch role {
    case .grantor: self = .grantor
    case .beneficiary: self = .beneficiary
    case .formerBeneficiary: self = .formerBeneficiary
    case .provider: self = .provider
    }
  }
}

extension ClaimDocument.State {
  package init(_ stage: ClaimStatus.Stage) {
    switch stage {
    case .unsecured: self = .unsecured
    case .offered: self = .offered
    case .accepted: self = .accepted
    case .active: self = .active
    case .foreclosed: self = .foreclosed
    case .closing: self = .closing
    case .closed: self = .closed
    }
  }
}

extension ClaimDocument.Outcome {
  package init(_ outcome: ClaimStatus.Outcome) {
    switch outcome {
    case .refused: self = .refused
    case .declined: self = .declined
    case .withdrawn: self = .withdrawn
    case .expired: self = .expired
    case .repaid: self = .repaid
    case .completed: self = .completed
    }
  }
}

extension ClaimDocument.Action {
  package init(_ action: ClaimAction) {
    switch action {
    case .accept: self = .accept
    case .decline: self = .decline
    case .withdraw: self = .withdraw
    case .reprice: self = .reprice
    case .repay: self = .repay
    case .foreclose: self = .foreclose
    case .transfer: self = .transfer
    }
  }
}

extension ClaimAction {
  package init(_ action: ClaimDocument.Action) {
    switch action {
    case .accept: self = .accept
    case .decline: self = .decline
    case .withdraw: self = .withdraw
    case .reprice: self = .reprice
    case .repay: self = .repay
    case .foreclose: self = .foreclose
    case .transfer: self = .transfer
    }
  }
}

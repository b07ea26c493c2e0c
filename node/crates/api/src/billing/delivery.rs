//! The service Delivery. Its changes are made as those of Billing are.

use api_messages::admin as api;
use api_messages::admin::delivery_server::Delivery;

use crate::Admin;
use crate::client_stream::ClientStream;

impl Delivery for Admin {
    type CalculateMonthStream = ClientStream<api::DraftProgress>;
    type PrintMailingStream = ClientStream<api::ListPart>;

    calls! {
        set_issuer(api::Issuer) -> api::Issuer = add_issuer;
        remove_issuer(api::RemoveIssuerRequest) -> api::Issuer = drop_issuer;
        list_issuers(api::ListIssuersRequest) -> api::ListIssuersReply = issuers;
        set_account(api::SetAccountRequest) -> api::Account = change_account;
        list_accounts(api::ListAccountsRequest) -> api::ListAccountsReply = accounts;
        get_account(api::AccountRequest) -> api::AccountHistory = account_history;
        erase_account(api::AccountRequest) -> api::Account = erase;
        create_link(api::AccountRequest) -> api::ResidentLink = add_link;
        revoke_links(api::AccountRequest) -> api::Account = drop_links;
        get_outbox(api::GetOutboxRequest) -> api::Outbox = outbox;
        switch_mail(api::SwitchMailRequest) -> api::Outbox = turn_mail;
        calculate_month(api::MailingRequest) -> Self::CalculateMonthStream = start_month;
        list_messages(api::ListMessagesRequest) -> api::ListMessagesReply = mail_messages;
        preview_message(api::MailingRequest) -> api::MessagePreview = mail_preview;
        send_mailing(api::MailingRequest) -> api::SendMailingReply = queue_mailing;
        print_mailing(api::MailingRequest) -> Self::PrintMailingStream = start_printing;
    }
}
